// How values are written. Amounts stay text from end to end: money is never a floating point number.
import type { Transfer } from './api/types';
import { language, named, t } from './texts/index.svelte';

/** What names a payment. One that a scheme brought shares its transaction id with the payer's side of it, when that is here too. */
export const idOf = (x: Transfer) => (x.tenantId ? x.transactionId : x.processInstanceKey);

/** The decimals of a currency by ISO 4217, which a browser's own table does not always follow. */
export function decimals(currency: string): number {
  if (/^(BIF|CLP|DJF|GNF|ISK|JPY|KMF|KRW|PYG|RWF|UGX|VND|VUV|XAF|XOF|XPF)$/.test(currency)) return 0;
  return /^(BHD|IQD|JOD|KWD|LYD|OMR|TND)$/.test(currency) ? 3 : 2;
}

/** A decimal text with groups of three digits and its currency's decimals: 1234567.5 USD is 1,234,567.50. It never rounds. */
export function amount(text: string, currency: string | undefined): string {
  const [, sign, whole, fraction = ''] = /^(-?)(\d+)(?:\.(\d*))?$/.exec(text) ?? [];
  if (whole === undefined) return text;
  const rest = currency ? fraction.replace(/0+$/, '').padEnd(decimals(currency), '0') : fraction;
  const [group, point] = language() === 'fr' ? ['\u202f', ','] : [',', '.'];
  return sign + whole.replace(/\B(?=(\d{3})+$)/g, group) + (rest ? point + rest : '');
}

/** An amount with its currency; empty without an amount. */
export const money = (text?: string, currency?: string): string => (text ? `${amount(text, currency)} ${currency ?? ''}`.trim() : '');

/** A place of a position or a break in words: books, tenants, rail:ID or tenant:ID. */
export function place(id: string): string {
  const [, kind, name] = /^(rail|tenant):(.*)$/.exec(id) ?? [];
  return kind ? t(kind === 'rail' ? 'place.rail' : 'place.tenant', { name }) : named('place', id);
}

/** A decimal text in millionths, which no currency goes below. Any other text is 0. */
function millionths(text: string): bigint {
  const [, whole = '0', fraction = ''] = /^(\d+)(?:\.(\d*))?$/.exec(text) ?? [];
  return BigInt(whole + fraction.padEnd(6, '0').slice(0, 6));
}

export const isEqual = (a: string, b: string): boolean => millionths(a) === millionths(b);

/** The largest of some decimal texts, and at least 0. */
export const largest = (texts: string[]): string => texts.reduce((a, b) => (millionths(b) > millionths(a) ? b : a), '0');

/** The sum of some amounts, with one part for each currency. */
export function sumOf(amounts: { amount: string; currency: string }[]): string {
  return [...Map.groupBy(amounts, a => a.currency)].map(([currency, parts]) => {
    const digits = String(parts.reduce((sum, a) => sum + millionths(a.amount), 0n)).padStart(7, '0');
    return money(`${digits.slice(0, -6)}.${digits.slice(-6)}`, currency);
  }).join(' + ');
}

/** The size of a bar for an amount, where top has the size full. Only nothing has the size 0. */
export function share(text: string, top: string, full: number): number {
  const value = millionths(text);
  return value ? Math.max(full / 100, Number(value * BigInt(full) / millionths(top))) : 0;
}

/** The start of a chart's step. */
export const stepTime = (at: number | string, step: number): string =>
  new Date(at).toLocaleString(language(), step > 3_600_000 ? { month: 'short', day: 'numeric' } :
    { hour: '2-digit', minute: '2-digit', second: step < 60_000 ? '2-digit' : undefined, hourCycle: 'h23' });

/** A whole number with groups of digits. */
export function count(n: number): string {
  return n.toLocaleString(language());
}

/** How long something takes: 480 ms, 3.2 s, 12 min, 5 h, 3 d. */
export function duration(ms: number): string {
  const s = ms / 1000;
  if (ms < 1000) return `${Math.round(ms)} ms`;
  if (s < 10) return `${s.toLocaleString(language(), { maximumFractionDigits: 1 })} s`;
  if (s < 90) return `${Math.round(s)} s`;
  if (s < 90 * 60) return `${Math.round(s / 60)} min`;
  if (s < 48 * 3600) return `${Math.round(s / 3600)} h`;
  return `${Math.round(s / 86400)} ${t('unit.days')}`;
}

/** A time against now: 12 s ago, in 3 min. */
export function relative(ms: number, now: number): string {
  const away = ms - now;
  if (Math.abs(away) < 1500) return t('time.now');
  return away < 0 ? t('time.ago', { time: duration(Math.max(1000, -away)).replace(/[.,]\d/, '') }) : t('time.in', { time: duration(Math.max(1000, away)).replace(/[.,]\d/, '') });
}

/** The exact time, with milliseconds and the zone. */
export function exact(ms: number): string {
  const d = new Date(ms);
  return `${timestamp(ms)}.${String(d.getMilliseconds()).padStart(3, '0')} ${zone(d)}`;
}

/** The local date and time, to the second: 2026-05-04 13:07:09. */
export function timestamp(ms: number): string {
  return new Date(ms - new Date(ms).getTimezoneOffset() * 60_000).toISOString().slice(0, 19).replace('T', ' ');
}

/** The time of day with milliseconds, for what follows quickly. */
export function clock(ms: number): string {
  const d = new Date(ms);
  return timestamp(ms).slice(11) + '.' + String(d.getMilliseconds()).padStart(3, '0');
}

/** The browser's offset from UTC at a time: UTC+2. */
export function zone(d: Date): string {
  const off = -d.getTimezoneOffset();
  return off === 0 ? 'UTC' : `UTC${off < 0 ? '-' : '+'}${Math.floor(Math.abs(off) / 60)}${off % 60 ? ':' + String(Math.abs(off) % 60).padStart(2, '0') : ''}`;
}

/** A text as one word of a shell. */
export function quoted(text: string): string {
  return /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;
}

/** The name of a flow or of one of its elements. Those of the built-in flows are translated. */
export const stepName = (name: string): string => named('step', name);

/** The id of a leg in words. A refund numbers the further legs of its payment that it reverses. */
export const legName = (id: string): string => (/^return\d+$/.test(id) ? t('legs.reversed') : named('legs.role', id));

/** The id of a flow or an element as words, where its model gives no name. */
export function words(id: string): string {
  return named('step', id, stepName(id.replace(/[_-]+/g, ' ').replace(/^./, first => first.toUpperCase())));
}

/** A party as the API writes it (MSISDN:27710101999), without its kind. */
export function party(text: string): string {
  return text.slice(text.indexOf(':') + 1);
}

/** Whether a decimal text is more than nothing. */
export const some = (text?: string) => /[1-9]/.test(text ?? '');

/** The name of a payment's payer or payee, or else the party's number. */
export const nameOf = (x: Transfer, side: 'payer' | 'payee'): string => x.details?.summary?.[`${side}Name`] || party(x[side]);

/** The state that a payment is shown in. It stays COMMITTED when its money is in suspense or has gone back.
 * The request of a refund stays ACCEPTED when that refund fails. */
export function shownState(x: Transfer): string {
  if (x.state === 'ACCEPTED' && x.details?.summary?.kind === 'refund') return 'STARTED';
  if (x.state !== 'COMMITTED') return x.state;
  const undone = x.details?.summary?.undone, suspense = x.details?.suspense;
  if (!suspense) return undone ?? x.state;
  if (suspense.some(s => some(s.remaining.amount))) return 'IN_SUSPENSE';
  return undone ?? 'LEFT_SUSPENSE';
}

/** Whether a side of a payment has a fee. That of a failed payment was planned, and never charged. */
export const hasFee = (x: Transfer, side: 'payer' | 'payee') => x.state !== 'ABORTED' && some(x.details?.[side].fee);

/** The start of a date in the browser's time zone, in which the rows are shown. Any other text stays as it is. */
export function startOfDay(date: string): string {
  const start = new Date(date + 'T00:00');
  return isNaN(start.getTime()) ? date : start.toISOString();
}

/** Whether a payment books the return of a payout. Its payee is then the customer who had paid. */
export const isReturnOfPayout = (x: Transfer): boolean => !!x.details?.returnOf && !!x.details.legs?.some(l => l.id === 'payer' && l.rail);

/** Whether a text is a phone number, which must not wrap. A longer identifier has to. */
export const isPhone = (text?: string): boolean => /^\+?\d{1,15}$/.test(text ?? '');
