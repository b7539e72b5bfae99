// What an approval does to money, in a sentence.
import type { BatchPreview } from '../api/batches';
import type { Action, Transfer } from '../api/types';
import { money, party } from '../format';
import { named, t } from '../texts/index.svelte';

export const titleOf = ({ action }: Action) => named('action.kind', action.targets[0]?.booking?.reverses ? 'reversal' : action.kind);

/** It is empty for an action whose own fields say it all, and while its payment or batch is not known. */
export function effectOf({ action }: Action, payment?: Transfer, batch?: BatchPreview): string {
  if (batch?.status === 'HELD') {
    const all = action.kind === 'approve-batch' && (batch.draft || !batch.retryOf);
    const amount = batch.totals.map(x => money((all ? x.all : x.new).amount, x.all.currency)).join(' + ');
    return t(all ? 'effect.approve-batch' : 'effect.approve-new-rows', { amount });
  }
  const suspended = payment?.details?.legs?.find(l => l.id === 'payee' && l.role === 'suspense')?.amount;
  const moved = action.amount ?? suspended ?? payment;
  const kind = (['assign', 'refund', 'return', 'fund'] as const).find(k => k === action.kind);
  if (!moved || !kind) return '';
  const payer = payment ? party(payment.payer) : t('payment.payer').toLowerCase();
  return t(`effect.${kind}`, { amount: money(moved.amount, moved.currency), account: action.targets[0]?.account ?? '', payer });
}
