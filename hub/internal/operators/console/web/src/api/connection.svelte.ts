// Whether payhub answers, and whether it still knows who asks.
type State = 'up' | 'lost' | 'ended';

let state = $state<State>('up');
let since = $state(0);

export const connection = {
  get state() { return state; },
  /** Since when it is as it is, in ms since the epoch. */
  get since() { return since; },
  answered() { if (state !== 'up') { state = 'up'; since = Date.now(); } },
  lost() { if (state === 'up') { state = 'lost'; since = Date.now(); } },
  ended() { if (state !== 'ended') { state = 'ended'; since = Date.now(); } },
};
