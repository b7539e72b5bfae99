// Moving money that a payment has credited, and closing its receivables. Each goes to an approver.
import type { MoneyPart } from '../api/types';
import { money } from '../format';
import { t } from '../texts/index.svelte';
import { type Act, type Field, given, options, type Values } from './acts';

const amountIn = (currency: string): Field => ({ name: 'amount', label: 'payment.amount', kind: 'amount', currency, hint: 'draw.amount.hint' });
const account: Field = { name: 'account', label: 'legs.account', kind: 'text', needed: true };
const byHand: Field = { name: 'byHand', label: 'draw.byHand', kind: 'check' };
const owed: Field = { name: 'owed', label: 'draw.owed', kind: 'check' };
const debitMembers = (v: Values) => ({ ...(v.byHand ? { byHand: true } : {}), ...(v.owed ? { owed: true } : {}) });
const debitFlags = (v: Values) => [...(v.byHand ? ['--by-hand'] : []), ...(v.owed ? ['--owed'] : [])];

/** An act that draws on a part of a payment's money. members returns the rest of its request. */
function draw(verb: 'correct' | 'recover' | 'write-off', part: MoneyPart, fields: Field[], members: (v: Values) => Values): Act {
  const request = (v: Values) => ({ leg: part.leg, ...members(v), amount: v.amount });
  return {
    title: `draw.${verb}.title`, button: `draw.${verb}`, subject: [money(part.amount.amount, part.amount.currency), part.account].filter(Boolean).join(', '),
    path: `/api/v1/transfers/${encodeURIComponent(part.transactionId)}/${verb}`, fields,
    body: v => ({ ...given(request(v)), ...debitMembers(v) }),
    command: v => ['payment', verb, part.transactionId, ...options(request(v)), ...debitFlags(v)],
  };
}

export function correct(part: MoneyPart): Act {
  const destinations = (['account', 'suspense', 'position'] as const).map(value => ({ value, label: t(`draw.to.${value}`) }));
  const fields: Field[] = [
    { name: 'to', label: 'draw.to', kind: 'choice', initial: 'account', options: destinations },
    { ...account, when: v => v.to === 'account' },
    amountIn(part.amount.currency),
    byHand,
    owed,
  ];
  return draw('correct', part, fields, (v): Values => (v.to === 'account' ? { account: v.account.trim() } : { to: v.to }));
}

export const recover = (part: MoneyPart): Act =>
  draw('recover', part, [{ ...account, initial: part.account }, amountIn(part.amount.currency), byHand], v => ({ account: v.account.trim() }));

export const writeOff = (part: MoneyPart): Act => ({ ...draw('write-off', part, [amountIn(part.amount.currency)], () => ({})), danger: true });

export const undo = (id: string, subject: string, currency: string): Act => ({
  title: 'draw.undo.title', button: 'draw.undo', subject, path: `/api/v1/transfers/${encodeURIComponent(id)}/correct`,
  fields: [amountIn(currency), byHand, owed],
  body: v => ({ ...given({ to: 'source', amount: v.amount }), ...debitMembers(v) }),
  command: v => ['payment', 'undo', id, ...options({ amount: v.amount }), ...debitFlags(v)],
});
