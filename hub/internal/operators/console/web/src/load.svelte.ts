// What a screen shows of an answer: nothing yet, the answer, or why there is none. An answer stays while it is read again.
import { untrack } from 'svelte';
import { type Change, listen } from './api/live.svelte';
import { type Problem, problemOf } from './api/problem';

const lostRetryMs = 5000;

export interface Loaded<T> {
  readonly data: T | undefined;
  readonly problem: Problem | undefined;
  readonly busy: boolean;
  again(): void;
}

/**
 * Reads something now, when what it depends on changes, and when an event concerns it. For the set-up of a component.
 * With every, it also polls at that interval in milliseconds, while needsPolling holds for the last response.
 */
export function load<T>(
  read: (signal: AbortSignal) => Promise<T>, concerns: (change: Change) => boolean = () => false, every = 0,
  needsPolling: (data: T | undefined) => boolean = () => true,
): Loaded<T> {
  let data = $state.raw<T>();
  let problem = $state.raw<Problem>();
  let busy = $state(true);
  let turn = $state(0);
  let last = 0;
  let soon: ReturnType<typeof setTimeout> | undefined;
  let outdated = false;

  const again = () => { turn++; };
  /** A refresh waits for the request that is under way. If it replaced that, a hub that is slow and busy would never be shown. */
  const refresh = () => {
    clearTimeout(soon);
    outdated = busy;
    if (!busy) soon = setTimeout(again, Math.max(0, 500 - (Date.now() - last))); // many changes are read once
  };
  const ended = () => {
    busy = false;
    if (outdated) refresh();
    else if (problem?.kind === 'lost') soon = setTimeout(again, lostRetryMs);
  };
  $effect(() => {
    void turn;
    const stop = new AbortController();
    const answer = read(stop.signal);
    untrack(() => { busy = true; });
    clearTimeout(soon);
    outdated = false;
    last = Date.now();
    answer.then(
      found => { if (!stop.signal.aborted) { data = found; problem = undefined; ended(); } },
      thrown => { if (!stop.signal.aborted) { problem = problemOf(thrown); ended(); } },
    );
    return () => stop.abort();
  });
  $effect(() => {
    const stop = listen(change => {
      if (!change || concerns(change)) refresh();
    });
    const timer = every ? setInterval(() => { if (!document.hidden && !busy && needsPolling(data)) again(); }, every) : undefined;
    return () => { stop(); clearTimeout(soon); clearInterval(timer); };
  });
  return { get data() { return data; }, get problem() { return problem; }, get busy() { return busy; }, again };
}
