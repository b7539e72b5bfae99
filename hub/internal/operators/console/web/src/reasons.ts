// Reasons in the user's language. They are chosen by codes; the server's own sentences are shown only as technical details.
import type { Inbound, Schemas } from './api/types';
import { money } from './format';
import { firstComplete, named, t, textsUnder } from './texts/index.svelte';

type Failure = NonNullable<Schemas['TransferSummary']['failure']>;

/** The text of a code, as precise as its fields allow, or an empty one without a code. A flow may have codes of its own. */
export function reasonOf(code?: string, { side, debit, fee, period }: Failure = {}): string {
  if (!code) return '';
  const values = { debit: money(debit?.amount, debit?.currency), fee: money(fee?.amount, fee?.currency), period: period && named('limit', period) };
  return firstComplete([`reason.${code}.fields`, `reason.${code}.${side}`, `reason.${code}`], values) || t('reason.unlisted', { code });
}

/** What to do about a payment that has failed or is in doubt. */
export const adviceOf = (code: string): string => named('advice', code, t('advice.OTHER'));

/** The reasons that a filter offers. */
export const reasonTexts = (): string[] => textsUnder('reason').filter(([name]) => /^[A-Z_]+$/.test(name)).map(([, text]) => text).sort();

/** The code of a reason as the console shows it, or of a part that only one code has. Any other text stays as it is. */
export function codeOfReason(typed: string): string {
  const fold = (text: string) => text.toLowerCase().replaceAll('’', "'").replace(/\.$/, '');
  const wanted = fold(typed);
  const fits = (text: string) => fold(text).includes(wanted) || fold(text).split(/\{\w+\}/).every(piece => wanted.includes(piece));
  const codes = new Set(textsUnder('reason').filter(([name, text]) => name !== 'unlisted' && fits(text)).map(([name]) => name.split('.')[0]));
  return codes.size === 1 ? [...codes][0] : typed;
}

/** Why a message is where it is. The hub's own exceptions are known by their names. */
export const exceptionOf = (m: Inbound): string => named('exception', m.name, named('exception', m.outcome, ''));
