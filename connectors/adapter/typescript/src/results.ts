import { explain, UnknownOutcomeError } from './errors.js';
import type { Amount, Push, Result, SubmissionResult } from './generated/rail.js';

/** The money has moved. Pass the amount that the provider reports, which payhub compares with the payment's. */
export function done(providerReference: string | undefined, amount: Amount | undefined, charge?: Amount): Result {
  return { state: 'done', providerReference, amount, charge };
}

/** The provider has accepted the operation. payhub does not poll before expectedBy. */
export function pending(providerReference?: string, expectedBy?: Date): Result {
  return { state: 'pending', providerReference, expectedBy: expectedBy?.toISOString() };
}

/** No money has moved, and none will. Never return this for a timeout or a duplicate. */
export function rejected(code: string, reason: string): Result {
  return { state: 'rejected', code, reason };
}

/** The tenant's account at the provider lacks the amount. payhub tries again later, and sends smaller payouts. */
export function lowFloat(reason: string): Result {
  return { state: 'rejected', halted: true, scope: 'amount', reason };
}

/** This request provably did not reach the provider. */
export function notSent(reason: string): Result {
  return { state: 'notSent', reason };
}

/** A query shows that the provider has no such operation or submission, so payhub may send it again. */
export function notFound(): Result {
  return { state: 'none' };
}

/** The provider has the submission. A member that is not listed stays pending. */
export function received(members: Push[] = [], providerReference?: string, expectedBy?: Date): SubmissionResult {
  return { ...pending(providerReference, expectedBy), members };
}

/** The provider already had the submission's id. */
export function duplicate(): SubmissionResult {
  return { state: 'pending', duplicate: true };
}

/** Returns the result of the operation with this reference or short reference. */
export function member(reference: string | undefined, result: Result | undefined): Push {
  const state = result?.state;
  if (!state) throw new UnknownOutcomeError('the adapter returned no result');
  if (state === 'none' || state === 'notSent') throw new UnknownOutcomeError(`a member cannot be ${state}`);
  return { ...result, reference, state };
}

/** Maps a provider's rows. If `result` fails for a row, that member is pending and the others keep their results. */
export function members<Row>(rows: Row[], reference: (row: Row) => string, result: (row: Row) => Result): Push[] {
  return rows.map((row) => {
    const name = reference(row);
    try {
      return member(name, result(row));
    } catch (error) {
      return { reference: name, state: 'pending', reason: explain(error) };
    }
  });
}
