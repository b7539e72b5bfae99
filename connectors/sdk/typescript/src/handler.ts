import type { z } from 'zod';
import type { Delivery } from './delivery.js';
import type { Outcome } from './outcomes.js';

/** One delivery of a job, with validated input and resolved secrets. */
export interface Job<In> {
  readonly input: In;
  readonly headers: Readonly<Record<string, string>>;
  /** The same for every delivery of this work. Send it with every request. */
  readonly idempotencyKey: string;
  /** The variable `tenantId`, which payhub's flows set; else empty. */
  readonly tenant: string;
  /** W3C trace context to send to the target. */
  readonly traceHeaders: Readonly<Record<string, string>>;
  readonly processInstanceKey: string;
  readonly attempt: number;
  /** Aborts when the worker stops waiting for this call. */
  readonly signal: AbortSignal;
  /** Logs a line with the job's keys, and masks resolved secrets. */
  log(message: string): void;
}

/** Declares a job type. A job can be delivered twice, so its target deduplicates, or it is `atMostOnce`. */
export interface HandlerOptions<In, Out extends object> {
  jobType: string;
  input: z.ZodType<In>;
  /** Sends the request. An exception is an unknown outcome, or a failure if there is no resolver. */
  execute: (job: Job<In>) => Promise<Outcome<Out>>;
  /** Queries the target for the idempotency key. Pass null without a side effect, or with `atMostOnce`. */
  resolve: ((job: Job<In>) => Promise<Outcome<Out>>) | null;
  /** Returns a business key to use as the idempotency key. */
  key?: (input: In) => string | null | undefined;
  /** JSON pointers of the input strings that may hold secret references. */
  secretInputs?: readonly string[];
  /** For a target without keys or queries. An unknown outcome raises an incident, and is never sent again. */
  atMostOnce?: boolean;
  /** Reads from the target for /health, and throws if that fails. */
  health?: (signal: AbortSignal) => Promise<unknown>;
}

/** Serves one job type. Make it with `handler`. */
export interface Handler {
  readonly jobType: string;
  /** The variables to fetch. An empty list fetches all. */
  readonly variables: readonly string[];
  readonly health?: (signal: AbortSignal) => Promise<unknown>;
  /** Returns the JSON Schema of the input. */
  describe?(): object;
  perform(delivery: Delivery): Promise<Outcome<object>>;
}
