import type { BatchPreview } from '../api/batches';

/** Reports whether a preview warns of anything. A check that could not be made counts, except that of a float, which many rails never report. */
export function hasWarnings({ review, totals, rows, rowsAtRisk }: BatchPreview): boolean {
  if (!review) return false;
  const ofRows = review.rowsWithWarnings > 0 || !!rowsAtRisk || rows.some(r => r.code);
  const ofMoney = review.payers.some(p => p.cover !== 'covered') || totals.some(x => x.short);
  const unchecked = !!review.payersUnchecked || !!review.changesUnchecked || review.payers.some(p => p.lastUnchecked);
  return ofRows || ofMoney || unchecked;
}
