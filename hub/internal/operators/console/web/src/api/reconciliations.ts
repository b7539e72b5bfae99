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

export const statuses = ['settled', 'pending', 'failed', 'reversed'] as const;
const directions = ['out', 'in'] as const;
type Meaning = typeof statuses[number] | typeof directions[number];
export type Saved = Schemas['Statement'];

const blank = {
  currency: '', rail: '', account: '', window: '', saveAs: '', reference: '', end: '', encoding: '', separator: '', sheet: '',
  dateOrder: '', dateFormat: '', decimalMark: '', signs: '', fees: '', replace: false, noHeader: false, continued: false,
};

/** The form of a layout. words has the file's words for each direction and status, with commas between them. */
export type Layout = typeof blank & Record<'ignore' | 'opening' | 'closing' | 'totals', string[]> & {
  columns: Record<string, string>; words: Record<Meaning, string>; headerLine?: number | null; covers?: Saved['covers'];
};

/** Stands for an empty cell among the words. */
const emptyCell = '""';

/** Returns the form of a saved layout, or an empty one. */
export function layoutOf(saved: Saved = {}): Layout {
  const { directions: marks, statuses: states, headings: _, ...fields } = structuredClone(saved);
  const known = [...Object.entries(marks ?? {}), ...Object.entries(states ?? {})];
  const wordsFor = (meaning: Meaning) => known.filter(([, other]) => other === meaning).map(([word]) => word || emptyCell).join(', ');
  const words = Object.fromEntries([...directions, ...statuses].map(meaning => [meaning, wordsFor(meaning)])) as Layout['words'];
  return { ...blank, columns: {}, ignore: [], opening: [], closing: [], totals: [], ...fields, words };
}

const layoutsOf = (tenant: string) => '/api/v1/statement-layouts/' + encodeURIComponent(tenant);
export const layouts = async (tenant: string) => (await get<Result<'listStatementLayouts'>>(layoutsOf(tenant))).items;
export const deleteLayout = (tenant: string, name: string) => post(layoutsOf(tenant) + '/delete', { name });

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

export const sample = async (tenantId: string, date: string, file: File, layout: Layout) =>
  post<Sample>('/api/v1/statements/preview', { tenantId, date, statement: await statementOf(file, layout) });

type Request = Schemas['ReconciliationRequest'];

/** The last request that was sent, so that its file can be sent again when the user accepts a new account. */
let last: { run: string; request: Request } | undefined;

async function send(request: Request, dryRun: boolean, key: string) {
  const started = await post<Run>(all, request, { dryRun }, { 'X-CorrelationID': key });
  last = { run: started.id, request };
  return started;
}

async function statementOf(file: File, layout: Layout): Promise<Schemas['Statement']> {
  const { words, ...options } = layout;
  const meanings = <T extends Meaning>(all: readonly T[]) => Object.fromEntries(all.flatMap(meaning =>
    words[meaning].split(',').map(word => word.trim()).filter(Boolean).map(word => [word === emptyCell ? '' : word, meaning] as const)));
  const stated = Object.fromEntries(Object.entries(options).filter(([, value]) => value));
  return {
    ...stated, directions: meanings(directions), statuses: meanings(statuses), knownAccountsOnly: true, name: file.name,
    content: await base64(file),
  };
}

export async function start(tenantId: string, date: string, dryRun: boolean, file: File | undefined, layout: Layout, key: string) {
  return send({ tenantId, date, statement: file && await statementOf(file, layout) }, dryRun, key);
}

/** Polls a run until it has ended, or is far enough. */
export async function follow(found: Run, signal: AbortSignal, isFarEnough = (_: Run) => false) {
  while (found.state === 'RUNNING' && !isFarEnough(found)) {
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
