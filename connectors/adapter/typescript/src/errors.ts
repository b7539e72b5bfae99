import { warn } from './trace.js';

/** The outcome is unknown, as after any error. Callers read this one's message, so leave personal data out. */
export class UnknownOutcomeError extends Error {}

/** Ends a request with a status that says nothing about an operation. */
export class HttpError extends Error {
  constructor(
    readonly status: number,
    message: string,
  ) {
    super(message);
  }
}

/** The request lacks a valid credential or signature. */
export class UnauthorizedError extends HttpError {
  constructor() {
    super(401, 'the request has no valid credential');
  }
}

/** The provider limits the rate of requests. payhub slows down, and the outcome of a write stays unknown. */
export class BusyError extends HttpError {
  constructor() {
    super(429, 'the provider limits the rate of requests');
  }
}

/** Returns an adapter that has an optional method. A method that returns nothing must not count as missing. */
export function having<T, K extends keyof T>(adapter: T, name: K): Required<Pick<T, K>> {
  if (!adapter[name]) throw new HttpError(501, 'the adapter has no method for this request');
  return adapter as Required<Pick<T, K>>;
}

/** Logs an error, and returns a reason for callers. An arbitrary message may name an address or a customer. */
export function explain(error: unknown): string {
  if (error instanceof UnknownOutcomeError) {
    warn(`the outcome is unknown: ${error.message}`);
    return error.message;
  }
  // The error itself is not logged, because that of an HTTP client may hold the request's headers.
  const { name, stack } = error instanceof Error ? error : new Error('a value that is no Error was thrown');
  warn(`the outcome is unknown: ${stack ?? name}`);
  return `the adapter failed with ${name}`;
}
