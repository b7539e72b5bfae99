// What an approval does to money, in a sentence.
import type { BatchPreview } from '../api/batches';
import type { Action, Target, Transfer } from '../api/types';
import { hasWarnings, uncheckedPayees } from '../batch/warnings';
import { money, party } from '../format';
import { named, t } from '../texts/index.svelte';

export const titleOf = ({ action }: Action) => named('action.kind', action.targets[0]?.booking?.reverses ? 'reversal' : action.kind);

// The fields that the action's page presents in its own words. It lists every other one as it is, so an approver misses no new field.
const presented = new Set([
  'id', 'kind', 'by', 'subject', 'reason', 'at', 'targets', 'approval', 'until', 'tenantId', 'variables', 'operation', 'decision', 'pending',
  'reference', 'amount', 'settle', 'targetProcessDefinitionKey', 'elements', 'effect', 'typedEffect',
]);

// The same for the fields of an effect.
const presentedOfEffect = new Set(['movements', 'attempts', 'warnings']);

// In a correction, a recovery or a write-off, from and to repeat what its movement says.
const presentedOfDraw = new Set([...presented, 'from', 'to']);

// The same for the fields of a target.
const presentedOfTarget = new Set([
  'tenantId', 'transactionId', 'processInstanceKey', 'inboxKey', 'account', 'batchId', 'rail', 'breakId', 'day', 'webhookId', 'booking',
  'statement',
]);

const textOf = (value: unknown): string =>
  value !== null && typeof value === 'object' ? Object.values(value).map(textOf).join(' ') : String(value);

/** The other fields of an action, as pairs of a path and a value. An item of a list is one value. */
export function otherDetails({ action }: Action): [string, string][] {
  const flat = (path: string, value: unknown): [string, string][] => {
    if (Array.isArray(value)) return value.map(item => [path, textOf(item)]);
    if (value === null || typeof value !== 'object') return [[path, String(value)]];
    return Object.entries(value).flatMap(([name, member]) => flat(`${path}.${name}`, member));
  };
  const others = (object: object, known: Set<string>, prefix: string) =>
    Object.entries(object).filter(([name]) => !known.has(name)).flatMap(([name, value]) => flat(prefix + name, value));
  const ofTargets = action.targets.flatMap((target, i) => others(target, presentedOfTarget, `targets.${i + 1}.`));
  const effect = action.typedEffect ?? {};
  const isDraw = ['correct', 'recover-receivable', 'write-off'].includes(action.kind) && effect.movements?.length;
  return [...others(action, isDraw ? presentedOfDraw : presented, ''), ...others(effect, presentedOfEffect, 'typedEffect.'), ...ofTargets];
}

/** What the account system has said of the account of an assignment. */
export function holderOf({ holder, accountCode }: Target): string {
  if (accountCode) return t('suspense.holder.rejected', { why: named('reason', accountCode) });
  return holder ? t('suspense.holder', { holder }) : t('suspense.holder.unchecked');
}

/** It is payhub's own sentence, which names the risks, unless the console can say the same in the user's language. */
export function effectOf({ action }: Action, payment?: Transfer, batch?: BatchPreview): string {
  if (batch?.status === 'HELD') {
    const all = action.kind === 'approve-batch' && (batch.draft || !batch.retryOf);
    const amount = batch.totals.map(x => money((all ? x.all : x.new).amount, x.all.currency)).join(' + ');
    const effect = t(all ? 'effect.approve-batch' : 'effect.approve-new-rows', { amount });
    return [effect, ...(hasWarnings(batch) ? [t('effect.warnings')] : []), ...uncheckedPayees(batch)].join(' ');
  }
  if (action.kind === 'accept-statement') return t('effect.accept-statement');
  const suspended = payment?.details?.legs?.find(l => l.id === 'payee' && l.role === 'suspense')?.amount;
  const moved = action.amount ?? suspended ?? payment;
  const kind = (['assign', 'refund', 'fund'] as const).find(k => k === action.kind);
  if (!moved || !kind || action.targets[0]?.despite) return action.effect ?? '';
  const payer = payment ? party(payment.payer) : t('payment.payer').toLowerCase();
  const effect = t(`effect.${kind}`, { amount: money(moved.amount, moved.currency), account: action.targets[0]?.account ?? '', payer });
  return kind === 'assign' ? `${effect} ${holderOf(action.targets[0])}` : effect;
}
