// The sentences of errors, results and notes, which the server sends as a code and fields.
import type { Fact } from './api/types';
import { count, money } from './format';
import { reasonOf } from './reasons';
import { firstComplete, language } from './texts/index.svelte';

/** The codes that give only the class of an error or a result. The server's English sentence says more. */
const classes = ['invalid', 'forbidden', 'not-found', 'conflict', 'unsupported', 'unavailable', 'internal', 'failed', 'done'];

function worded(f: Fact, key: string): string {
  const balance = /^-?\d/.test(f.accountBalance?.before.amount ?? '') ? f.accountBalance : undefined; // A viewer gets it masked.
  const amounts = { amount: f.amount, fee: f.fee, limit: f.limit, before: balance?.before, after: balance?.after };
  return firstComplete([key, `${key}.short`, `${key}.shorter`, `${key}.shortest`], {
    ...Object.fromEntries(Object.entries(amounts).map(([name, a]) => [name, money(a?.amount, a?.currency)])),
    who: f.holder || f.account, count: f.count ? count(f.count) : '', why: reasonOf(f.reasonCode),
  });
}

export const sentenceOf = (f: Fact): string => worded(f, `fact.${f.code}`);
export const nextStepOf = (f: Fact): string => worded(f, `fact.${f.code}.next`);

export interface Statement { text: string; next: string; technical: string[] }

/** Words a fact that comes with the server's English. fallback is the class of a code that this console does not know. */
export function statementOf(fact: Fact | undefined, fallback: string, english: string, englishNext = ''): Statement {
  const known = fact && sentenceOf(fact) ? fact : { code: fallback };
  if (language() === 'en' && classes.includes(known.code) && english) return { text: english, next: englishNext, technical: [] };
  return { text: sentenceOf(known), next: nextStepOf(known), technical: [english, englishNext] };
}
