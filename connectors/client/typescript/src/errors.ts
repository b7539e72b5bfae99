import type { FieldError, Payment, Problem } from './generated/types.js';

/** The hub has rejected a call, which has had no effect. Branch on `code`. */
export class ApiError extends Error {
  override readonly name = 'ApiError';
  readonly status: number;
  /** It is empty if a proxy has responded. */
  readonly code: string;
  readonly errors: FieldError[];
  readonly requestId: string | null;

  constructor(response: Response, problem: Partial<Problem>) {
    super(`${String(response.status)} ${problem.code ?? ''}: ${problem.detail ?? response.statusText}`);
    this.status = response.status;
    this.code = problem.code ?? '';
    this.errors = problem.errors ?? [];
    this.requestId = response.headers.get('X-Request-Id');
  }
}

/** A call may have taken effect. Repeat it with the same idempotency key, and never with a new one. */
export class UnknownOutcomeError extends Error {
  override readonly name = 'UnknownOutcomeError';

  constructor(
    readonly idempotencyKey: string | null,
    cause: unknown,
  ) {
    super(`the outcome is unknown; repeat the call with the same idempotency key: ${rootCause(cause)}`, { cause });
  }
}

/** fetch says only "fetch failed", and has the reason, such as an unknown certificate, in its cause. */
function rootCause(error: unknown): string {
  if (!(error instanceof Error)) return 'no response';
  return error.cause instanceof Error ? rootCause(error.cause) : error.message;
}

/** A payment is not final yet, and may still be paid. */
export class WaitTimeoutError extends Error {
  override readonly name = 'WaitTimeoutError';

  constructor(readonly payment: Payment) {
    super(`the payment ${payment.id} is still ${payment.state}`);
  }
}
