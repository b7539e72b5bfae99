// Drafts, previews and retries of batches.
import { get, post, type Query } from './call';
import type { Amount, Batch, List } from './types';

interface Row {
  row: number;
  payer: { partyIdentifier: string };
  payee: { partyIdentifier: string };
  payeeTenant: string;
  payeeName?: string;
  bankCode?: string;
  amount: Amount;
  code?: string;
}

export interface FailedRow extends Row {
  transactionId: string;
  outcome: 'void' | 'returned' | 'unconfirmed' | 'returnedInPart';
  reason?: string;
  retriedBy?: string;
  skippedBy?: string;
}
export interface Correction { row: number; payeeId?: string; payeeName?: string; bankCode?: string }

export const warningKinds = [
  'rejected', 'duplicate', 'duplicateUnpaid', 'paidBefore', 'payeeTwice', 'changed', 'corrected', 'rulesUnchecked',
] as const;

export interface Destination { payee: { partyIdentifier: string }; payeeTenant?: string; bankCode?: string }
export interface HeldRow extends Row {
  holder?: string;
  duplicate?: boolean;
  risk?: string;
  unpaidIn?: string;
  marks?: {
    samePayeeAs?: number;
    paidBefore?: { batchId: string; amount: Amount };
    changedFrom?: Destination;
    correctedTo?: Destination;
    rejection?: string;
    rulesUnchecked?: boolean;
    newPayee?: boolean;
    lastAmount?: Amount;
  };
}

export interface Payer {
  payer: { partyIdentifier: string };
  all: Amount;
  new: Amount;
  cover: 'covered' | 'short' | 'shortWithDuplicates' | 'unusable' | 'unchecked';
  holder?: string;
  available?: Amount;
  code?: string;
  lastUnchecked?: boolean;
  last?: {
    batchId: string; file: string; createdAt: number; total: Amount; newPayees: number; otherAmounts: number; missingPayees: number;
    missing?: { payee: { partyIdentifier: string }; payeeName?: string; amount: Amount }[];
  };
}

export interface Notes { warnings?: string[]; zeroRows?: number; leftOut?: { where: string; partyIdentifier?: string; payeeName?: string }[] }

export interface Layout {
  columns: { heading: string; field: string }[];
  payer?: { partyIdType: string; partyIdentifier: string };
  payeeType?: string;
  currency?: string;
  payeeDfspId?: string;
}
/** A file whose columns payhub does not know. */
export interface Sheet { layout: Layout; remembered: boolean; examples: string[][] }

/** A batch as the engine has it. It has totals and rows only while it is held. */
export interface BatchPreview extends Omit<Batch, 'processInstanceKey'> {
  draft?: boolean;
  duplicateRows?: number;
  rowsAtRisk?: number;
  possibleDuplicateOf?: string;
  totals: { payeeFsp: string; all: Amount; new: Amount; float?: Amount; short?: boolean; floatUnchecked?: boolean }[];
  rows: HeldRow[];
  pages: number;
  review?: { rows: Record<string, number | undefined>; rowsWithWarnings: number; payers: Payer[]; payersUnchecked?: number; changesUnchecked?: boolean };
  notes?: Notes;
}

interface Draft { batchId: string }

export const at = (id: string) => '/api/v1/batches/' + encodeURIComponent(id);

/** The rows that a preview lists: a page of those with a mark, or of all. */
export interface View { page: number; mark: string }

export const held = (q: Query, s: AbortSignal) => get<List<Batch>>(at('held'), q, s);
export const preview = (id: string, view: View, s: AbortSignal) => get<BatchPreview>(at(id) + '/preview', { ...view }, s);
export const failedRows = (id: string, page: number, s: AbortSignal) => get<{ rows: FailedRow[]; pages: number }>(at(id) + '/failed-rows', { page }, s);
export const reject = (id: string) => post(at(id) + '/reject', undefined);
export const retry = (id: string, rows?: Correction[]) => post<Draft>(at(id) + '/retry', { rows });

/** content is in base64. */
export interface Upload { tenantId: string; fileName: string; content: string; executeAt?: Date; layout?: Layout }

export const upload = (key: string, file: Upload) => post<Draft>('/api/v1/batches', { ...file, skipZeroRows: true }, {}, { 'X-CorrelationID': key });
