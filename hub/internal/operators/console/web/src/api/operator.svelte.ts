// The operator's name: the signed-in user's or, without a login (payhub dev), one that is typed in and sent as X-Operator.
import { session } from './session.svelte';

const place = 'payhub.operator';
let name = $state(localStorage.getItem(place) ?? '');

export const operator = {
  get name() { return session.user?.username ?? name; },
  set name(value: string) {
    name = value.replace(/[^\x20-\x7e]/g, '').trim().slice(0, 128);
    localStorage.setItem(place, name);
  },
};

/** The name under which the user's actions are recorded. */
export const me = (): string => session.user?.username ?? operator.name;
