// Booking the rows of statements.
import { type BreakCase, type Rule, rulesPath } from '../api/finance';
import type { BookingKind } from '../api/types';
import { money } from '../format';
import { t } from '../texts/index.svelte';
import type { Act, Field, Values } from './acts';

const flags: Record<string, string> = { transactionId: '--payment', charge: '--charge', account: '--account', reference: '--reference', ruleLimit: '--rule-limit', ruleText: '--rule-text' };

/** The bookings that fit every one of some breaks, the likeliest first. */
export const bookingsFor = (cases: BreakCase[]): BookingKind[] => [...new Set(cases.flatMap(c => c.break.item?.bookings ?? []))]
  .filter(kind => cases.length === 1 || ['match', 'charge', 'transfer', 'write-off'].includes(kind))
  .filter(kind => cases.every(c => !c.booked && c.state !== 'CLEARED' && fits(c, kind)));

/** In a match, the break of a missing row names its payment. */
const fits = ({ break: b }: BreakCase, kind: BookingKind) => b.item?.bookings.includes(kind) || kind === 'match' && b.kind === 'missing-in-statement';

export function subjectOf(cases: BreakCase[]): string {
  const { item, transactionId } = cases[0].break;
  return cases.length > 1 ? t('breaks.selected', { n: cases.length }) : `${money(item?.amount, item?.currency)}, ${item?.descriptionText || transactionId}`;
}

function fieldsOf(cases: BreakCase[], as: BookingKind): Field[] {
  const b = cases[0].break, currency = b.item?.currency ?? b.currency;
  const payment: Field = { name: 'transactionId', label: 'book.payment', kind: 'text', needed: true };
  const reference: Field = { name: 'reference', label: 'column.id', kind: 'text' };
  if (as === 'match') return [
    { ...payment, needed: false, hint: 'book.payments.hint' },
    { name: 'charge', label: 'book.charge', kind: 'amount', currency, hint: 'book.charge.hint' },
  ];
  if (as === 'debit') return [{ name: 'account', label: 'accounts.account', kind: 'text', needed: true }];
  if (as === 'return') return [{ ...payment, initial: b.processInstanceKey && b.transactionId }, { ...reference, hint: 'book.return.hint' }];
  if (as === 'credit') return [
    { name: 'account', label: 'accounts.account', kind: 'text', hint: 'book.account.hint', needed: true },
    { ...reference, initial: b.item?.reference, hint: 'book.receipt.hint', needed: true },
  ];
  if (as === 'write-off' || !b.item?.descriptionText) return [];
  return [
    { name: 'ruleLimit', label: 'book.limit', kind: 'amount', currency, hint: 'book.limit.hint' },
    { name: 'ruleText', label: 'book.text', kind: 'text', initial: cases.length === 1 ? b.item.descriptionText : '' },
  ];
}

function paymentsOf(typed: string): [string, string | string[]] {
  const ids = typed.split(',').map(id => id.trim()).filter(Boolean);
  return ids.length === 1 ? ['transactionId', ids[0]] : ['transactionIds', ids];
}

export function bookBreaks(cases: BreakCase[], as: BookingKind): Act {
  const ids = cases.map(c => c.id);
  const given = (v: Values) => Object.entries(v).filter(([name, value]) => value && (name !== 'ruleText' || v.ruleLimit));
  return {
    title: `breaks.${as}`, subject: subjectOf(cases), button: 'book', path: '/api/v1/breaks/book', fields: fieldsOf(cases, as), danger: as === 'write-off',
    body: v => ({ ids, as, ...Object.fromEntries(given(v).map(([name, value]) => (name === 'transactionId' ? paymentsOf(value) : [name, value]))) }),
    command: v => ['break', 'book', ...ids, '--as', as, ...given(v).flatMap(([name, value]) => [flags[name], value])],
  };
}

export function reverseBookings(cases: BreakCase[]): Act {
  const ids = cases.map(c => c.id);
  return {
    title: 'book.reverse', subject: subjectOf(cases), button: 'book.reverse', path: '/api/v1/breaks/reverse', fields: [],
    body: () => ({ ids }), command: () => ['break', 'reverse', ...ids],
  };
}

export const endRule = (tenant: string, r: Rule): Act => ({
  title: 'breaks.end-rule', subject: r.rule.descriptionText, button: 'breaks.end-rule', fields: [],
  path: `${rulesPath(tenant)}/${encodeURIComponent(r.breakId)}/end`, body: () => ({}), command: () => ['break', 'end-rule', r.breakId, '--tenant', tenant],
});
