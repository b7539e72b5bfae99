// The words of a timeline's entry in the user's language. What the catalogue lacks is shown in payhub's own English.
import type { Schemas } from './api/types';
import { stepName, timestamp } from './format';
import { firstComplete, named } from './texts/index.svelte';

export type Entry = Schemas['Timeline']['timeline'][number];

/** The values that have a text of their own, with the prefix of its key. */
const valueNames: Record<string, string> = { operation: 'operation', action: 'action.kind', decision: 'decision', kind: 'kind', state: 'payment' };

function shown(name: string, value: string): string {
  if (name === 'date') return timestamp(Date.parse(value));
  return name === 'step' || name === 'timer' ? stepName(value) : named(valueNames[name], value);
}

function worded(key: string | undefined, values: Record<string, string> = {}): string {
  return firstComplete([key ?? ''], Object.fromEntries(Object.entries(values).map(([name, value]) => [name, shown(name, value)])));
}

export const textOf = (e: Entry): string => worded(e.wording?.text, e.wording?.values) || e.text;

export const nextOf = (e: Entry): string => worded(e.wording?.next, e.wording?.values) || (e.next ?? '');
