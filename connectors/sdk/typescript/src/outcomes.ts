/** What a handler can report about a request. */
export type Outcome<Out> =
  | { kind: 'done'; output: Out }
  | { kind: 'rejected'; code: string; message: string; variables: object }
  | { kind: 'notSent'; message: string; busy: boolean; retryAfterMs?: number | undefined }
  | { kind: 'unknown'; message: string }
  | { kind: 'fatal'; message: string };

/** The request was executed. The properties of `output` become process variables. */
export function done<Out extends object>(output: Out): Outcome<Out> {
  return { kind: 'done', output };
}

/** The request was not executed, and a retry would fail too. It becomes the BPMN error `code`. */
export function rejected(code: string, message: string, variables: object = {}): Outcome<never> {
  return { kind: 'rejected', code, message, variables };
}

/** The request was certainly not executed. From a resolver: the target has no trace of the key. */
export function notSent(message: string, retryAfterMs?: number): Outcome<never> {
  return { kind: 'notSent', message, busy: false, retryAfterMs };
}

/** A rate limit held the request back, which costs no retry. */
export function busy(message: string, retryAfterMs?: number): Outcome<never> {
  return { kind: 'notSent', message, busy: true, retryAfterMs };
}

/** The request may have been executed. The resolver is called before anything is sent again. */
export function unknown(message: string): Outcome<never> {
  return { kind: 'unknown', message };
}

/** An operator is needed. The job gets an incident. */
export function fatal(message: string): Outcome<never> {
  return { kind: 'fatal', message };
}

/** Ends a delivery before the handler is called. */
export class UnreadableJobError extends Error {
  constructor(readonly outcome: Outcome<never>) {
    super(outcome.kind);
  }

  static invalid(problems: { path: string; reason: string }[]): UnreadableJobError {
    const message = problems.map(({ path, reason }) => `${path}: ${reason}`).join('; ');
    return new UnreadableJobError(rejected('InvalidInput', message, { invalidInput: problems }));
  }
}
