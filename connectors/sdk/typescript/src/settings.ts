/** What a connector is started with. */
export interface Settings {
  targetUrl: string;
  /** For one request to the target. `execute` and `resolve` are aborted after four times as long. */
  callTimeoutMs: number;
  leaseMs: number;
  retryBackoffMs: number;
  /** Concurrent jobs per handler. */
  maxJobs: number;
}

/** Reads `TARGET_URL`, `CALL_TIMEOUT_MS`, `LEASE_MS` and `RETRY_BACKOFF_MS`. */
export function settingsFromEnvironment(): Settings {
  return {
    targetUrl: process.env.TARGET_URL ?? '',
    callTimeoutMs: milliseconds('CALL_TIMEOUT_MS', 10_000),
    leaseMs: milliseconds('LEASE_MS', 30_000),
    retryBackoffMs: milliseconds('RETRY_BACKOFF_MS', 1000),
    maxJobs: 32,
  };
}

function milliseconds(name: string, fallback: number): number {
  const text = process.env[name];
  if (!text) return fallback;
  // Node's timers overflow at 2^31 ms.
  if (!/^[1-9]\d{0,7}$/.test(text)) {
    throw new Error(`${name} is "${text}", and must be a positive number of milliseconds with at most eight digits`);
  }
  return Number(text);
}
