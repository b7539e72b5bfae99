import type { Sheet } from './batches';

/** What kind of answer, or silence, it was. */
export type ProblemKind = 'lost' | 'session' | 'denied' | 'missing' | 'refused' | 'failed';

/** Why a request was not answered with what was asked for: what is wrong, and what to do about it. */
export class Problem extends Error {
  /** The columns of a batch's file, if a layout may correct the violations. */
  sheet?: Sheet;

  constructor(readonly kind: ProblemKind, what: string, readonly cure = '', readonly status = 0, readonly violations: string[] = []) {
    super(what);
  }
}

/** Anything that was thrown as a Problem. */
export function problemOf(thrown: unknown): Problem {
  return thrown instanceof Problem ? thrown : new Problem('failed', thrown instanceof Error ? thrown.message : String(thrown));
}

export function kindOf(status: number): ProblemKind {
  if (status === 401) return 'session';
  if (status === 403) return 'denied';
  if (status === 404) return 'missing';
  return status < 500 ? 'refused' : 'failed';
}
