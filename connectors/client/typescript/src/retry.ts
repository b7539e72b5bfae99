// Sends a request until its outcome is known.
import { setTimeout as sleep } from 'node:timers/promises';

import { ApiError, UnknownOutcomeError } from './errors.js';
import type { Problem } from './generated/types.js';

/**
 * From the hub, these concern the request itself, so an earlier attempt whose response was lost has had the same
 * status. A conflict does so only with an idempotency key. Without one, or for a deletion, the lost attempt may have
 * caused it.
 */
const conclusiveStatuses = [400, 404, 405, 410, 413, 415, 422];
const firstBackoffMs = 250;
/** A longer Retry-After ends the call. */
const maxBackoffMs = 60_000;

interface Settings {
  fetch?: typeof fetch;
  maxAttempts?: number;
  timeoutMs?: number;
}

type Parser = (response: Response) => Promise<unknown>;

interface Call {
  url: URL;
  method: string;
  headers: Record<string, string>;
  body?: RequestInit['body'];
}

/** A failed attempt. Its status is 0 without a whole response. */
interface Failure {
  error: unknown;
  status: number;
  retryAfterMs: number;
}

/** Returns the parsed response. */
export async function send(settings: Settings, call: Call, parse: Parser): Promise<unknown> {
  const key = call.headers['Idempotency-Key'] ?? null;
  const { maxAttempts = 6 } = settings;
  let mayHaveRun = false;
  for (let attempt = 1; ; attempt++) {
    const last = await sendOnce(settings, call, parse);
    if ('value' in last) return last.value;
    const isFromHub = last.error instanceof ApiError && last.error.code !== '';
    const isAboutRequest = conclusiveStatuses.includes(last.status) || (last.status === 409 && key !== null);
    if (isFromHub && isAboutRequest && call.method !== 'DELETE') throw last.error;
    const isLost = last.status === 0 || last.status === 408 || last.status >= 500;
    mayHaveRun ||= isLost && call.method !== 'GET' && !isUnsent(last.error);
    const isTransient = isLost || last.status === 429;
    if (!isTransient || attempt >= maxAttempts || last.retryAfterMs > maxBackoffMs) {
      throw mayHaveRun ? new UnknownOutcomeError(key, last.error) : last.error;
    }
    await sleep(Math.max(backoffMs(attempt), last.retryAfterMs));
  }
}

async function sendOnce(settings: Settings, call: Call, parse: Parser): Promise<{ value: unknown } | Failure> {
  const { fetch: transport = fetch, timeoutMs = 30_000 } = settings;
  const { url, ...init } = call;
  try {
    const signal = AbortSignal.timeout(timeoutMs);
    const response = await transport(url, { ...init, redirect: 'manual', signal });
    if (response.ok) return { value: response.status === 204 ? undefined : await parse(response) };
    const problem = await problemOf(response);
    const seconds = Number(response.headers.get('Retry-After')) || 0; // The hub sends no date.
    return { error: new ApiError(response, problem), status: response.status, retryAfterMs: seconds * 1000 };
  } catch (error) {
    return { error, status: 0, retryAfterMs: 0 };
  }
}

/** A proxy's error has another form, and then no code. */
async function problemOf(response: Response): Promise<Partial<Problem>> {
  const problem = (await response.json().catch(() => null)) as Partial<Problem> | null;
  const isProblem = response.headers.get('Content-Type') === 'application/problem+json';
  return isProblem && problem?.status === response.status ? problem : {};
}

/** Reports whether an error has come before there was a connection. */
function isUnsent(error: unknown): boolean {
  if (typeof error !== 'object' || !error) return false;
  const { syscall, code, cause, errors } = error as NodeJS.ErrnoException & { errors?: unknown[] };
  if (syscall === 'connect' || syscall === 'getaddrinfo') return true;
  if (/^UND_ERR_CONNECT_TIMEOUT$|^UNABLE_TO_VERIFY_|CERT/.test(code ?? '')) return true;
  return errors?.length ? errors.every(isUnsent) : isUnsent(cause);
}

/** Doubles up to 8 s, with jitter. */
function backoffMs(attempt: number): number {
  const most = firstBackoffMs * 2 ** Math.min(attempt - 1, 5);
  return (most * (1 + Math.random())) / 2;
}
