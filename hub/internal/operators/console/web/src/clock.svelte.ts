// The time that relative times are against. It ticks once for all of them.
let now = $state(Date.now());
setInterval(() => { if (!document.hidden) now = Date.now(); }, 1000);
document.addEventListener('visibilitychange', () => { now = Date.now(); });

/** Now, in ms since the epoch, to the second. */
export const clockNow = () => now;
