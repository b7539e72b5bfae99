import type { BatchPreview } from '../api/batches';
import { count } from '../format';
import { t } from '../texts/index.svelte';

/** Reports whether a preview warns of anything. A check that could not be made counts, except that of a float, which many rails never report. */
export function hasWarnings({ review, totals, rowsAtRisk }: BatchPreview): boolean {
  if (!review) return false;
  const ofRows = review.rowsWithWarnings > 0 || !!rowsAtRisk;
  const ofMoney = review.payers.some(p => p.cover !== 'covered') || totals.some(x => x.short);
  const unchecked = !!review.payersUnchecked || !!review.changesUnchecked || review.payers.some(p => p.lastUnchecked);
  return ofRows || ofMoney || unchecked;
}

/** The sentences that tell a requester and an approver which payees would be paid without a check. */
export function uncheckedPayees({ review }: BatchPreview): string[] {
  const sentences = [];
  if (review?.payees.pending) sentences.push(t('effect.payees.pending', { n: count(review.payees.pending) }));
  if (review?.payees.unchecked) sentences.push(t('effect.payees.unchecked', { n: count(review.payees.unchecked) }));
  return sentences;
}
