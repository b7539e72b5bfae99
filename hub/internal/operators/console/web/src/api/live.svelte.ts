// What changes while somebody looks. One stream of events for the whole page, closed while nobody sees it: a browser has
// only six connections for all its tabs.
import { get } from './call';
import { connection } from './connection.svelte';
import type { Schemas } from './types';

/** What an event names: keys of what is to be read again. */
export type Change = Schemas['Changes'];

type Listener = (change: Change | null) => void;

const listeners = new Set<Listener>();
let stream: EventSource | undefined;
let open = $state(false);
let wait = 1000;
let again: ReturnType<typeof setTimeout> | undefined;

function tell(change: Change | null) {
  for (const l of [...listeners]) l(change);
}

function start() {
  clearTimeout(again);
  if (stream || document.hidden) return;
  stream = new EventSource('/api/v1/events');
  stream.onopen = () => { open = true; wait = 1000; connection.answered(); };
  stream.addEventListener('changed', e => tell(JSON.parse(e.data)));
  stream.addEventListener('reset', () => tell(null));
  stream.onerror = () => { stop(); again = setTimeout(retry, wait); wait = Math.min(wait * 2, 15_000); };
}

function stop() {
  stream?.close();
  stream = undefined;
  open = false;
}

/** A stream does not say why it ended; a question does. */
async function retry() {
  try {
    await get('/api/v1/transfers', { limit: 1 });
    tell(null);
    start();
  } catch {
    again = setTimeout(retry, wait);
    wait = Math.min(wait * 2, 15_000);
  }
}

/** Calls f when something has changed; null means anything may have. Returns how to stop. */
export function listen(f: Listener): () => void {
  listeners.add(f);
  return () => listeners.delete(f);
}

export const live = { get open() { return open; } };

/** Opens the event stream, and returns a function that closes it. */
export function follow(): () => void {
  const following = new AbortController(), { signal } = following;
  start();
  addEventListener('offline', () => connection.lost(), { signal });
  addEventListener('online', () => { clearTimeout(again); wait = 1000; stop(); void retry(); }, { signal });
  document.addEventListener('visibilitychange', () => {
    if (document.hidden) { clearTimeout(again); stop(); } else { tell(null); start(); }
  }, { signal });
  return () => { following.abort(); clearTimeout(again); stop(); };
}
