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
  /** The template of the reference, and the beginnings of the first row below the table and of the ignored rows. */
  reference: string; end: string; ignore: string[];
}

export const emptyLayout = (): Layout => ({
  columns: {}, currency: '', rail: '', account: '', window: '', saveAs: '', replace: false, out: '', in: '', dateOrder: '',
  reference: '', end: '', ignore: [],
});

/** Names each column by its heading, or by its position if that heading is empty or repeats. */
export function columnsOf(table: Schemas['StatementTable'], headerLine: number, positions: Record<string, number>) {
  const header = table.rows.find(row => row.line === headerLine)?.cells ?? [];
  const nameOf = (position: number) => {
    const heading = header[position - 1] ?? '';
    const isUnique = header.filter(other => other.toLowerCase() === heading.toLowerCase()).length === 1;
    return /[\p{L}\d]/u.test(heading) && isUnique ? heading : `#${position}`;
  };
  return Object.fromEntries(Object.entries(positions).map(([name, position]) => [name, nameOf(position)]));
}

/** The beginning of a file: its rows as they are read, and the cells of a table. */
export type Sample = Result<'previewStatement'>;

export const sample = async (tenantId: string, file: File, layout = emptyLayout()) =>
  post<Sample>('/api/v1/statements/preview', { tenantId, statement: await statementOf(file, layout) });

type Request = Schemas['ReconciliationRequest'];

/** The last request that was sent, so that its file can be sent again when the user accepts a new account. */
let last: { run: string; request: Request } | undefined;

async function send(request: Request, dryRun: boolean, key: string) {
  const started = await post<Run>(all, request, { dryRun }, { 'X-CorrelationID': key });
  last = { run: started.id, request };
  return started;
}

async function statementOf(file: File, layout: Layout): Promise<Schemas['Statement']> {
  const { out, in: into, dateOrder, ...options } = layout;
  const marks = (text: string, direction: 'in' | 'out') => text.split(',').map(mark => [mark.trim(), direction] as const).filter(([mark]) => mark);
  const directions = Object.fromEntries([...marks(out, 'out'), ...marks(into, 'in')]);
  const columns = Object.fromEntries(Object.entries(layout.columns).filter(([, heading]) => heading));
  return {
    ...options, columns, directions, dateOrder: dateOrder || undefined, knownAccountsOnly: true, name: file.name, content: await base64(file),
  };
}

export async function start(tenantId: string, date: string, dryRun: boolean, file: File | undefined, layout: Layout, key: string) {
  return send({ tenantId, date, statement: file && await statementOf(file, layout) }, dryRun, key);
}

/** Returns the result of a dry run, once that has ended. */
export async function tryOut(tenantId: string, date: string, file: File, layout: Layout, key: string, signal: AbortSignal) {
  let found = await start(tenantId, date, true, file, layout, key);
  while (found.state === 'RUNNING') {
    await new Promise(resolve => setTimeout(resolve, 300));
    found = await run(found.id, signal);
  }
  return found;
}

export const hasFileOf = (id: string) => last?.run === id;

/** Sends the file of the last run again, and lets it add its account. */
export function addAccount(key: string) {
  const { request } = last!;
  return send({ ...request, statement: { ...request.statement, newAccount: true } }, false, key);
}
