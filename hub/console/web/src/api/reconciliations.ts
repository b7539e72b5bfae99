// Reconciliation runs and their breaks.
import { get, post } from './call';
import type { Result, Schemas } from './types';

export type Run = Schemas['Reconciliation'];
export type Break = Schemas['Break'];

export const sums = ['hubDebits', 'booksDebits', 'hubCredits', 'booksCredits', 'booksFees', 'statement', 'statementFees'] as const;

export const kinds: Break['kind'][] = [
  'missing-in-books', 'missing-in-statement', 'missing-in-hub', 'duplicate', 'different-amount', 'different-direction', 'different-account',
  'different-state', 'stale-hold', 'wrong-total', 'balance-gap', 'suspense-difference',
];

const all = '/api/v1/reconciliations';
export const at = (id: string) => all + '/' + encodeURIComponent(id);

export const runs = (after: string, s: AbortSignal) => get<Result<'listReconciliations'>>(all, { after, limit: 50 }, s);
export const run = (id: string, s: AbortSignal) => get<Result<'showReconciliation'>>(at(id), {}, s);
export const breaks = (id: string, after: string, s: AbortSignal) => get<Result<'listBreaks'>>(at(id) + '/breaks', { after, limit: 100 }, s);
export const report = (id: string) => at(id) + '/report.csv?bom=true';

/** The state of a run as a list shows it. */
export const standing = (r: Run) => (r.withdrawn ? 'WITHDRAWN' : r.held?.acceptedAs ? 'ACCEPTED' : r.held ? 'HELD' : r.state);

export function base64(file: File): Promise<string> {
  return new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.onload = () => resolve(String(reader.result).replace(/^data:[^,]*,?/, ''));
    reader.onerror = () => reject(reader.error);
    reader.readAsDataURL(file);
  });
}

/** What a file does not say by itself. */
export interface Layout {
  columns: Record<string, string>; currency: string; rail: string; account: string; window: string; saveAs: string; replace: boolean;
  /** The direction marks of money out and in, with commas between them. */
  out: string; in: string;
  dateOrder: Schemas['Statement']['dateOrder'] | '';
}

/** The beginning of a file that cannot be read as it is. */
export type Sample = Result<'previewStatement'>;

export const sample = async (tenantId: string, file: File) =>
  post<Sample>('/api/v1/statements/preview', { tenantId, statement: { content: await base64(file) } });

type Request = Schemas['ReconciliationRequest'];

/** The last request that was sent, so that its file can be sent again when the user accepts a new account. */
let last: { run: string; request: Request } | undefined;

async function send(request: Request, dryRun: boolean, key: string) {
  const started = await post<Run>(all, request, { dryRun }, { 'X-CorrelationID': key });
  last = { run: started.id, request };
  return started;
}

export async function start(tenantId: string, date: string, dryRun: boolean, file: File | undefined, layout: Layout, key: string) {
  const { out, in: into, dateOrder, ...options } = layout;
  const marks = (text: string, direction: 'in' | 'out') => text.split(',').map(mark => [mark.trim(), direction] as const).filter(([mark]) => mark);
  const directions = Object.fromEntries([...marks(out, 'out'), ...marks(into, 'in')]);
  const columns = Object.fromEntries(Object.entries(layout.columns).filter(([, heading]) => heading));
  const statement = file && {
    ...options, columns, directions, dateOrder: dateOrder || undefined, knownAccountsOnly: true, name: file.name, content: await base64(file),
  };
  return send({ tenantId, date, statement }, dryRun, key);
}

export const hasFileOf = (id: string) => last?.run === id;

/** Sends the file of the last run again, and lets it add its account. */
export function addAccount(key: string) {
  const { request } = last!;
  return send({ ...request, statement: { ...request.statement, newAccount: true } }, false, key);
}
