import type { Account, Operation, Receipt, SandboxAccount, Statement, Status, Validation } from './generated/ams.js';

export type Code =
  | 'ACCOUNT_NOT_FOUND'
  | 'ACCOUNT_CLOSED'
  | 'ACCOUNT_FROZEN'
  | 'ACCOUNT_LOCKED'
  | 'CURRENCY_MISMATCH'
  | 'INSUFFICIENT_FUNDS'
  | 'LIMIT_EXCEEDED'
  | 'HOLD_NOT_FOUND'
  | 'REFERENCE_CONFLICT'
  | 'PARTY_NOT_FOUND'
  | 'OPERATION_NOT_FOUND'
  | 'UNSUPPORTED'
  | 'OTHER';

/**
 * Throw it only if nothing was posted. Any other error is an unknown outcome.
 *
 * The last four codes are for reads and validations. From a write, they are an unknown outcome too.
 */
export class RejectionError extends Error {
  constructor(
    readonly code: Code,
    message: string,
  ) {
    super(message);
  }
}

/** The payment of a request, and for a credit the rail and the receipt with which its money has arrived. */
export interface Context {
  transactionId?: string;
  rail?: string;
  receipt?: string;
  signal?: AbortSignal;
}

/** Returns the receipt of an executed operation. */
export function receipt({ reference, account, amount, currency }: Operation, at: Date): Receipt {
  return { reference, account, amount, currency, at: at.toISOString() };
}

/** Returns a string that is equal for all copies of a request. Store it to detect a REFERENCE_CONFLICT. */
export function fingerprint({ operation, account, amount, currency, direction, hold, original }: Operation): string {
  const shortest = amount.includes('.') ? amount.replace(/\.?0*$/, '') : amount;
  const parts = [operation, account, shortest, currency, direction, hold, original];
  return parts.map((part) => encodeURIComponent(part ?? '')).join('/');
}

type Awaitable<T> = T | Promise<T>;

/**
 * The required methods are all that a credit-only system needs. Requests run concurrently.
 *
 * Any other system executes a reference at most once, and stores its result in the same transaction as the posting.
 */
export interface AccountSystem {
  /** True if the adapter stores no results, and `findOperation` searches the core. The tenant must set it too. */
  stateless?: boolean;
  /** Reads from the core, and throws if that fails. After an outage, payhub may risk a credit once it passes. */
  health(): Awaitable<void>;
  /** Returns the account of an alias, or rejects with PARTY_NOT_FOUND. */
  findParty(type: string, identifier: string, subId?: string): Awaitable<Account>;
  /** Returns an account, or rejects with ACCOUNT_NOT_FOUND. */
  account(account: string): Awaitable<Account>;
  /** Debits or credits an account. A debit with `hold` posts that hold and ends it. */
  post(operation: Operation, context: Context): Awaitable<Receipt>;
  /** Reserves an amount until it is posted or released. */
  hold?(operation: Operation, context: Context): Awaitable<Receipt>;
  /** Ends a hold without a posting. */
  release?(operation: Operation, context: Context): Awaitable<Receipt>;
  /** Returns an executed operation from the primary database, or rejects with OPERATION_NOT_FOUND. */
  findOperation?(reference: string): Awaitable<Receipt>;
  /** Returns the postings with a sequence above `after`, oldest first. */
  statement?(account: string, after: number, limit: number): Awaitable<Statement>;
  /** Returns payhub's open holds, oldest first. */
  listHolds?(before: Date, limit: number): Awaitable<Receipt[]>;
  /** Checks a credit before its money is taken from the payer. */
  validate?(credit: Validation, context: Context): Awaitable<Account>;
  /** Opens a funded account for the conformance kit. It is served only with SANDBOX=1. */
  openSandboxAccount?(account: string, opening: SandboxAccount): Awaitable<Account>;
  /** Freezes, unfreezes or closes an account for the conformance kit. It is served only with SANDBOX=1. */
  setSandboxStatus?(account: string, status: Status): Awaitable<Account>;
}
