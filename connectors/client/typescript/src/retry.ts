// Sends a request until its outcome is known.
import { setTimeout as sleep } from 'node:timers/promises';

import { ApiError, UnknownOutcomeError } from './errors.js';
import type { Problem } from './generated/types.js';

/**
 * These concern the request itself, so an earlier attempt whose response was lost has had the same status. A conflict
 * does so only with an idempotency key. Without one, the lost attempt may have caused it.
 */
const conclusiveStatuses = [400, 404, 405, 410, 413, 415, 422];
const attemptTimeoutMs = 30_000;
const firstBackoffMs = 250;
/** A longer Retry-After ends the call. */
const maxBackoffMs = 60_000;

export interface Call {
  url: URL;
  method: string;
  headers: Headers;
  body?: string;
}

/** A failed attempt. Its status is 0 without a whole response. */
interface Failure {
  error: unknown;
  status: number;
  retryAfterMs: number;
}

/** Returns the JSON value of the response. */
export async function send(transport: typeof fetch, call: Call, maxAttempts: number): Promise<unknown> {
  const key = call.headers.get('Idempotency-Key');
  let mayHaveRun = false;
  for (let attempt = 1; ; attempt++) {
    const last = await sendOnce(transport, call);
    if ('value' in last) return last.value;
    if (conclusiveStatuses.includes(last.status) || (last.status === 409 && key)) throw last.error;
    const isLost = last.status === 0 || last.status === 408 || last.status >= 500;
    mayHaveRun ||= isLost && call.method !== 'GET';
    const isTransient = isLost || last.status === 429;
    if (!isTransient || attempt >= maxAttempts || last.retryAfterMs > maxBackoffMs) {
      throw mayHaveRun ? new UnknownOutcomeError(key, last.error) : last.error;
    }
    await sleep(Math.max(backoffMs(attempt), last.retryAfterMs));
  }
}

async function sendOnce(transport: typeof fetch, { url, ...init }: Call): Promise<{ value: unknown } | Failure> {
  try {
    const signal = AbortSignal.timeout(attemptTimeoutMs);
    const response = await transport(url, { ...init, redirect: 'manual', signal });
    if (response.ok) return { value: response.status === 204 ? undefined : await response.json() };
    const problem = (await response.json().catch(() => ({}))) as Partial<Problem>; // A proxy's error has another form.
    const seconds = Number(response.headers.get('Retry-After')) || 0; // The hub sends no date.
    return { error: new ApiError(response, problem), status: response.status, retryAfterMs: seconds * 1000 };
  } catch (error) {
    return { error, status: 0, retryAfterMs: 0 };
  }
}

/** Doubles up to 8 s, with jitter. */
function backoffMs(attempt: number): number {
  const most = firstBackoffMs * 2 ** Math.min(attempt - 1, 5);
  return (most * (1 + Math.random())) / 2;
}
