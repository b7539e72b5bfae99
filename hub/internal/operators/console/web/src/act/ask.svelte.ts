import type { Act } from './acts';

/** The one act that is being asked about, and what follows when it is done. */
let asked = $state.raw<{ act: Act; done: () => void }>();

export const asking = { get now() { return asked; } };
export function ask(act: Act, done: () => void = () => {}) { asked = { act, done }; }
export function stopAsking() { asked = undefined; }
