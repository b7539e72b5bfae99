// What finance can do: work on breaks, sign a day, and manage the built-in ledger's accounts.
import { type Account, accountsPath, type BreakCase, type DayClose, dayPath, type Resolution } from '../api/finance';
import { me } from '../api/operator.svelte';
import { named, t } from '../texts/index.svelte';
import type { Act } from './acts';

function onBreaks(cases: BreakCase[], what: Resolution | 'note' | 'assign'): Act {
  const ids = cases.map(c => c.id);
  const subject = cases.length === 1 ? `${named('break', cases[0].break.kind)}: ${cases[0].break.transactionId}` : t('breaks.selected', { n: cases.length });
  return {
    title: `breaks.${what}.title`, subject, button: `breaks.${what}`, path: `/api/v1/breaks/${what}`, fields: [],
    body: () => ({ ids }), command: () => ['break', what, ...ids],
  };
}

export const resolveBreaks = (cases: BreakCase[], what: Resolution): Act => ({ ...onBreaks(cases, what), danger: what === 'dismiss' });

export const noteBreaks = (cases: BreakCase[]): Act => ({ ...onBreaks(cases, 'note'), reason: 'breaks.note.text' });

export function assignBreaks(cases: BreakCase[]): Act {
  const act = onBreaks(cases, 'assign');
  return {
    ...act, fields: [{ name: 'assignee', label: 'breaks.owner', kind: 'text', initial: me(), hint: 'breaks.owner.hint' }],
    body: v => ({ ...act.body(v), assignee: v.assignee }), command: v => [...act.command(v), ...(v.assignee ? ['--to', v.assignee] : [])],
  };
}

export const signDay = (d: DayClose): Act => ({
  title: 'day.sign.title', subject: `${d.tenantId}, ${d.date}`, button: 'day.sign', path: dayPath(d.tenantId, d.date) + '/sign', fields: [],
  body: () => ({ reconciliationId: d.reconciliationId }), command: () => ['day', 'sign', '--tenant', d.tenantId, '--date', d.date],
});

export const openAccount = (tenant: string): Act => ({
  title: 'accounts.open.title', subject: tenant, button: 'accounts.open', path: accountsPath(tenant),
  fields: [
    { name: 'account', label: 'accounts.account', kind: 'text', needed: true },
    { name: 'holder', label: 'accounts.holder', kind: 'text', needed: true },
    { name: 'currency', label: 'volumes.currency', kind: 'text', needed: true },
    { name: 'type', label: 'accounts.alias.type', kind: 'text', initial: 'MSISDN', needed: true },
    { name: 'alias', label: 'accounts.alias', kind: 'text', hint: 'accounts.alias.hint', needed: true },
  ],
  body: v => ({ account: v.account, displayName: v.holder, currency: v.currency, aliases: [{ partyIdType: v.type, partyIdentifier: v.alias }] }),
  command: v => ['account', 'open', v.account, '--tenant', tenant, '--holder', v.holder, '--currency', v.currency, '--alias', `${v.type}:${v.alias}`],
});

export const changeAccount = (tenant: string, a: Account, what: 'fund' | 'block' | 'unblock'): Act => ({
  title: `accounts.${what}.title`, subject: `${a.account}, ${a.displayName} (${a.currency})`, button: `accounts.${what}`, danger: what === 'block',
  path: `${accountsPath(tenant)}/${encodeURIComponent(a.account)}/${what}`,
  fields: what !== 'fund' ? [] : [
    { name: 'amount', label: 'payment.amount', kind: 'amount', currency: a.currency, needed: true },
    { name: 'reference', label: 'accounts.reference', kind: 'text', hint: 'accounts.reference.hint', needed: true },
  ],
  body: v => (what === 'fund' ? { amount: { amount: v.amount, currency: a.currency }, reference: v.reference } : {}),
  command: v => ['account', what, a.account, '--tenant', tenant, ...(what === 'fund' ? ['--amount', v.amount, '--currency', a.currency, '--reference', v.reference] : [])],
});
