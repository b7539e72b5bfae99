// Drafts, previews and retries of batches.
import { get, post, type Query } from './call';
import { base64 } from './reconciliations';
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

/** A batch as the engine has it. It has totals and rows only while it is held. */
export interface BatchPreview extends Omit<Batch, 'processInstanceKey'> {
  draft?: boolean;
  duplicateRows?: number;
  rowsAtRisk?: number;
  possibleDuplicateOf?: string;
  totals: { payeeFsp: string; all: Amount; new: Amount; float?: Amount; short?: boolean }[];
  rows: (Row & { holder?: string; duplicate?: boolean; risk?: string })[];
  pages: number;
}

interface Draft { batchId: string; warnings?: string[] }

export const at = (id: string) => '/api/v1/batches/' + encodeURIComponent(id);

/** The warnings about the files that this tab has uploaded, by batch. payhub does not store them. */
export const warnings = new Map<string, string[]>();

export const held = (q: Query, s: AbortSignal) => get<List<Batch>>(at('held'), q, s);
export const preview = (id: string, page: number, s: AbortSignal) => get<BatchPreview>(at(id) + '/preview', { page }, s);
export const failedRows = (id: string, page: number, s: AbortSignal) => get<{ rows: FailedRow[]; pages: number }>(at(id) + '/failed-rows', { page }, s);
export const reject = (id: string) => post(at(id) + '/reject', undefined);
export const retry = (id: string, rows?: Correction[]) => post<Draft>(at(id) + '/retry', { rows });

export async function upload(key: string, tenantId: string, file: File, executeAt?: Date): Promise<string> {
  const body = { tenantId, fileName: file.name, content: await base64(file), executeAt };
  const draft = await post<Draft>('/api/v1/batches', body, {}, { 'X-CorrelationID': key });
  warnings.set(draft.batchId, draft.warnings ?? []);
  return draft.batchId;
}
