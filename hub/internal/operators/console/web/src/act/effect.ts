// What the approver of an action is shown.
import type { Action } from '../api/types';
import { named } from '../texts/index.svelte';

export const titleOf = ({ action }: Action) => named('action.kind', action.targets[0]?.booking?.reverses ? 'reversal' : action.kind);

// The fields that the action's page presents in its own words. It lists every other one as it is, so an approver misses no new field.
const presented = new Set([
  'id', 'kind', 'by', 'subject', 'reason', 'at', 'targets', 'approval', 'until', 'tenantId', 'variables', 'operation', 'decision', 'pending',
  'reference', 'amount', 'settle', 'targetProcessDefinitionKey', 'elements', 'effect', 'typedEffect', 'returnFees', 'leaveOut',
  'dayClose',
]);

// The same for the fields of an effect.
const presentedOfEffect = new Set(['movements', 'attempts', 'warnings', 'fees', 'priced', 'notes', 'failure']);

// In a correction, a recovery or a write-off, from and to repeat what its movement says.
const presentedOfDraw = new Set([...presented, 'from', 'to']);

// The same for the fields of a target.
const presentedOfTarget = new Set([
  'tenantId', 'transactionId', 'processInstanceKey', 'inboxKey', 'account', 'batchId', 'rail', 'breakId', 'day', 'webhookId', 'booking',
  'statement',
]);

const textOf = (value: unknown): string =>
  value !== null && typeof value === 'object' ? Object.values(value).map(textOf).join(' ') : String(value);

/** A value as pairs of a path and a text. An item of a list is one text. */
export function flat(path: string, value: unknown): [string, string][] {
  if (Array.isArray(value)) return value.map(item => [path, textOf(item)]);
  if (value === null || typeof value !== 'object') return [[path, String(value)]];
  return Object.entries(value).flatMap(([name, member]) => flat(`${path}.${name}`, member));
}

/** The other fields of an action. */
export function otherDetails({ action }: Action): [string, string][] {
  const others = (object: object, known: Set<string>, prefix: string) =>
    Object.entries(object).filter(([name]) => !known.has(name)).flatMap(([name, value]) => flat(prefix + name, value));
  const ofTargets = action.targets.flatMap((target, i) => others(target, presentedOfTarget, `targets.${i + 1}.`));
  const effect = action.typedEffect ?? {};
  const isDraw = ['correct', 'recover-receivable', 'write-off'].includes(action.kind) && effect.movements?.length;
  return [...others(action, isDraw ? presentedOfDraw : presented, ''), ...others(effect, presentedOfEffect, 'typedEffect.'), ...ofTargets];
}
