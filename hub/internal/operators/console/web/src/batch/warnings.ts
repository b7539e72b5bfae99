import { type BatchPreview, type Payer, warningKinds } from '../api/batches';
import type { Amount } from '../api/types';
import { count, money } from '../format';
import { named, t } from '../texts/index.svelte';

const sum = (a?: Amount) => money(a?.amount, a?.currency);

export const payerName = (p: Payer): string => (p.holder ? `${p.holder} (${p.payer.partyIdentifier})` : p.payer.partyIdentifier);

export const coverOf = (p: Payer): string =>
  t(`review.cover.${p.cover}`, { payer: payerName(p), needed: sum(p.new), all: sum(p.all), available: sum(p.available), why: named('reason', p.code ?? '') });

export const shortFloatOf = (x: BatchPreview['totals'][number]): string => t('review.float', { rail: x.payeeFsp, needed: sum(x.new), float: sum(x.float) });

/** Each warning of a preview. A check that could not be made counts, except that of a float, which many rails never report. */
export function warningsOf({ review, totals }: BatchPreview): string[] {
  if (!review) return [];
  return [
    ...warningKinds.map(kind => review.rows[kind] && t(`review.${kind}`, { rows: count(review.rows[kind]) })),
    review.changesUnchecked && t('review.changesUnchecked'),
    ...review.payers.map(p => p.cover !== 'covered' && coverOf(p)),
    review.payersUnchecked && t('review.payersUnchecked', { n: count(review.payersUnchecked) }),
    ...totals.map(x => x.short && shortFloatOf(x)),
    ...review.payers.map(p => p.lastUnchecked && t('review.last.unchecked', { payer: payerName(p) })),
  ].filter(text => typeof text === 'string');
}

/** What a requester and an approver accept: each warning, and the payees who would be paid without a check. */
export function risksOf(batch: BatchPreview): string[] {
  const { pending, unchecked } = batch.review?.payees ?? {};
  return [...warningsOf(batch), ...(pending ? [t('effect.payees.pending')] : []), ...(unchecked ? [t('effect.payees.unchecked', { n: count(unchecked) })] : [])];
}
