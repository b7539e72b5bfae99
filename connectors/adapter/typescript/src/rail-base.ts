import type { IncomingHttpHeaders } from 'node:http';

import type {
  Amount,
  Capabilities,
  File,
  Kind,
  Operation,
  Party,
  PartyResult,
  QuoteRequest,
  Reading,
  Result,
  Statement,
  Submission,
  SubmissionResult,
} from './generated/rail.js';
import type { Hub } from './hub.js';

/** Names an operation, which may never have been sent. providerReference is absent after a lost response. */
export interface Query {
  reference: string;
  shortReference: string;
  kind: Kind;
  providerReference?: string;
  refunds?: string;
}

/** A request that claims to come from the provider. The names of its headers are in lower case. */
export interface Webhook {
  path: string;
  query: string;
  headers: IncomingHttpHeaders;
  body: Buffer;
}

/** The contract's capabilities that no method implies. Each guarantee is off until you declare it. */
export type Declarations = Pick<
  Capabilities,
  'idempotent' | 'resendWithinSeconds' | 'submissions' | 'issuer' | 'bankCodes' | 'requires' | 'rules'
>;

/**
 * Implement the methods that the provider has. An error or a timeout in any of them is an unknown outcome.
 *
 * Pass `signal` to each call of the provider. It aborts at the deadline, after which nothing may be sent.
 */
export interface Rail extends Declarations {
  /** Pays a party. */
  payout?(reference: string, operation: Operation, signal: AbortSignal): Promise<Result>;
  /** Requests money from a party. */
  collect?(reference: string, operation: Operation, signal: AbortSignal): Promise<Result>;
  /** Returns the state of a payout or a collection. */
  query?(query: Query, signal: AbortSignal): Promise<Result>;
  /** Gives the provider the payer's one-time password. */
  authorize?(query: Query, otp: string, signal: AbortSignal): Promise<Result>;
  /** Requests that a pending payout not be executed. Only a later query says whether it was. */
  cancel?(query: Query, signal: AbortSignal): Promise<void>;
  /** Sends a set of payouts, and returns `received`. Beside `payout`, it gets only the rows of batches. */
  submit?(id: string, submission: Submission, signal: AbortSignal): Promise<SubmissionResult>;
  /** Returns `received` with the members' results. The submission may never have been sent. */
  querySubmission?(id: string, submission: Submission, signal: AbortSignal): Promise<SubmissionResult>;
  /** Writes the file of a submission. Without `submit`, operators carry it to the provider. */
  writeFile?(id: string, submission: Submission): Promise<File>;
  /** Reads a provider's file that an operator has uploaded. It must have no side effect. */
  readFile?(file: File): Promise<Reading>;
  /** Looks up a party before money moves. */
  findParty?(party: Party, bankCode: string | undefined, signal: AbortSignal): Promise<PartyResult>;
  /** Returns `done` with the charge that the provider will take, or `rejected`. */
  quote?(request: QuoteRequest, signal: AbortSignal): Promise<Result>;
  /** Returns the float that payouts draw on. */
  balance?(signal: AbortSignal): Promise<Amount>;
  /** Returns one page of the movements from `start` to before `end`. */
  statement?(start: Date, end: Date, after: string | undefined, signal: AbortSignal): Promise<Statement>;
  /**
   * Passes the provider's news to payhub, and returns the JSON of the acknowledgement. Verify the provider's signature
   * first, and throw UnauthorizedError if it is wrong.
   */
  webhook?(request: Webhook, hub: Hub): Promise<unknown>;
}
