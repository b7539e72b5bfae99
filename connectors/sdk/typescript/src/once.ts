import { fatal, notSent, type Outcome } from './outcomes.js';

export const SENT = 'payhubSent';
const HINT = `If it was not, set the task's variable ${SENT} to false, and resolve the incident`;

/** What one delivery needs to claim the right to send. */
export interface Lease {
  /** Stores the task's variable SENT. */
  mark(isSent: boolean): Promise<void>;
  /** The earliest performance.now() at which another worker can get the job. */
  readonly ends: number;
}

/** Marks the job, and then sends. Every later delivery sees a mark that was stored during the lease. */
export async function sendOnce<Out>(
  wasSent: boolean,
  lease: Lease,
  execute: () => Promise<Outcome<Out>>,
): Promise<Outcome<Out>> {
  if (wasSent) return fatal(`an earlier request may have been executed. ${HINT}`);
  try {
    await lease.mark(true);
  } catch (error) {
    return notSent(`the request cannot be announced: ${String(error)}`);
  }
  if (performance.now() >= lease.ends) {
    return fatal(`the lease has ended, so another worker's request may have been executed. ${HINT}`);
  }
  const outcome = await execute();
  if (outcome.kind === 'unknown') return fatal(`the request may have been executed: ${outcome.message}. ${HINT}`);
  // If this fails, the next delivery raises an incident.
  if (outcome.kind === 'notSent') await lease.mark(false).catch(() => undefined);
  return outcome;
}
