// Drafts, previews and retries of batches.
import { get, post, type Query } from './call';
import type { Result, Schemas } from './types';

export type FailedRow = Schemas['FailedRow'];
export type HeldRow = Schemas['HeldRow'];
export type Destination = Schemas['RowPayee'];
export type Address = Schemas['Address'];
export type Payer = Schemas['BatchPayer'];
export type Notes = Schemas['BatchNotes'];
export type Layout = Schemas['BatchLayout'];
export type Sheet = Schemas['BatchSheet'];
export type BatchPreview = Schemas['BatchPreview'];
export type Correction = NonNullable<Schemas['BatchRetry']['rows']>[number];

export const warningKinds = [
  'rejected', 'payeeUnusable', 'otherName', 'duplicate', 'duplicateUnpaid', 'paidBefore', 'payeeTwice', 'changed', 'corrected',
  'noAddress', 'form', 'payeePending', 'payeeUnchecked', 'rulesUnchecked',
] as const;

/** No event reports the lookups of payees, so a preview is polled during them. Each preview reviews the whole file, hence the long interval. */
export const lookupPollMs = 5000;
export const isLookingUp = (b?: BatchPreview) => !!b?.review?.payees.pending;

export const at = (id: string) => '/api/v1/batches/' + encodeURIComponent(id);

/** The rows that a preview lists: a page of those with a mark, or of all. */
export interface View { page: number; mark: string }

export const held = (q: Query, s: AbortSignal) => get<Result<'listHeldBatches'>>(at('held'), q, s);
export const preview = (id: string, view: View, s?: AbortSignal) => get<Result<'previewBatch'>>(at(id) + '/preview', { ...view }, s);
export const failedRows = (id: string, page: number, s: AbortSignal) => get<Result<'listFailedRows'>>(at(id) + '/failed-rows', { page }, s);
export const reject = (id: string) => post(at(id) + '/reject', undefined);
export const retry = (id: string, rows?: Correction[]) => post<Result<'draftRetry'>>(at(id) + '/retry', { rows });

export const upload = (key: string, file: Schemas['BatchUpload']) => post<Result<'uploadBatch'>>('/api/v1/batches', { ...file, skipZeroRows: true }, {}, { 'X-CorrelationID': key });
