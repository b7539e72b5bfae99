import type { Sheet } from './batches';
import type { Fact, Schemas } from './types';

/** What kind of answer, or silence, it was. */
export type ProblemKind = 'lost' | 'session' | 'denied' | 'missing' | 'refused' | 'failed';

/** Why a request was not answered with what was asked for: what is wrong, and what to do about it. */
export class Problem extends Error {
  /** The columns of a batch's file, if a layout may correct the violations. */
  sheet?: Sheet;
  cells?: Schemas['Problem']['cells'];
  /** It is set if the message is the server's or the browser's English, and not the console's own text. */
  fact?: Fact;

  constructor(readonly kind: ProblemKind, what: string, readonly cure = '', readonly status = 0, readonly violations: string[] = []) {
    super(what);
  }
}

/** Anything that was thrown as a Problem. */
export function problemOf(thrown: unknown): Problem {
  if (thrown instanceof Problem) return thrown;
  return Object.assign(new Problem('failed', thrown instanceof Error ? thrown.message : String(thrown)), { fact: { code: 'internal' } });
}

/** The class of an error, for an API that sends no fact and for a code that this console does not know. */
export function classOf(status: number): string {
  const classes: Record<number, string> = { 403: 'forbidden', 404: 'not-found', 409: 'conflict', 429: 'unavailable', 501: 'unsupported' };
  return classes[status] ?? (status > 501 ? 'unavailable' : status >= 400 && status < 500 ? 'invalid' : 'internal');
}

export function kindOf(status: number): ProblemKind {
  if (status === 401) return 'session';
  if (status === 403) return 'denied';
  if (status === 404) return 'missing';
  return status < 500 ? 'refused' : 'failed';
}
