// The questions that the console asks, one function each.
import { get, text, type Query } from './call';
import { exactly } from './json';
import type { Result } from './types';

const v1 = '/api/v1/';
const id = encodeURIComponent;

export const overview = (period: string, tenant: string, s: AbortSignal) => get<Result<'overview'>>(v1 + 'overview', { period, tenant }, s);
export const money = (period: string, tenant: string, s: AbortSignal) => get<Result<'showMoney'>>(v1 + 'money', { period, tenant }, s);
export const work = async (s: AbortSignal) => (await get<Result<'listWork'>>(v1 + 'work', {}, s)).items;
export const workItems = (q: Query, s: AbortSignal) => get<Result<'listWorkItems'>>(v1 + 'work/items', q, s);
export const search = (q: string, s?: AbortSignal) => get<Result<'search'>>(v1 + 'search', { q }, s);

export const transfers = (q: Query, s: AbortSignal) => get<Result<'listTransfers'>>(v1 + 'transfers', q, s);
export const transfer = (key: string, s: AbortSignal) => get<Result<'showTransfer'>>(v1 + 'transfers/' + id(key), {}, s);
export const suspense = (q: Query, s: AbortSignal) => get<Result<'listSuspense'>>(v1 + 'suspense', q, s);
export const whereabouts = (key: string, s: AbortSignal) => get<Result<'showWhereabouts'>>(v1 + `transfers/${id(key)}/money`, {}, s);
export const timeline = (key: string, s: AbortSignal) => get<Result<'showTimeline'>>(v1 + `transfers/${id(key)}/timeline`, {}, s);
export const record = (key: string, s: AbortSignal) => get<Result<'showRecord'>>(v1 + `transfers/${id(key)}/record`, {}, s, exactly);

export const batches = (q: Query, s: AbortSignal) => get<Result<'listBatches'>>(v1 + 'batches', q, s);
export const batch = (key: string, s: AbortSignal) => get<Result<'showBatches'>>(v1 + 'batches/' + id(key), {}, s);

export const instances = (q: Query, s: AbortSignal) => get<Result<'listInstances'>>(v1 + 'instances', q, s);
export const instance = (key: string, s: AbortSignal) => get<Result<'showInstance'>>(v1 + 'instances/' + id(key), {}, s, exactly);
export const paymentOf = (key: string, s: AbortSignal) => get<Result<'paymentOfInstance'>>(v1 + `instances/${id(key)}/payment`, {}, s);
export const history = (key: string, s: AbortSignal) => get<Result<'showHistory'>>(v1 + `instances/${id(key)}/history`, {}, s, exactly);
export const incidents = (q: Query, s: AbortSignal) => get<Result<'listIncidents'>>(v1 + 'incidents', q, s);

export const definitions = (q: Query, s: AbortSignal) => get<Result<'listDefinitions'>>(v1 + 'definitions', q, s);
export const definition = (key: string, s: AbortSignal) => get<Result<'showDefinition'>>(v1 + 'definitions/' + id(key), {}, s);
export const outcomes = (key: string, s: AbortSignal) => get<Result<'showDefinition'>>(v1 + 'definitions/' + id(key), { outcomes: 'true' }, s);
export const modelAddress = (key: string) => v1 + `definitions/${id(key)}/xml`;
/** The model of a process: BPMN as it was deployed. It never changes, so it is asked for once. */
export function model(key: string): Promise<string> {
  let known = models.get(key);
  if (!known) {
    known = text(modelAddress(key));
    known.catch(() => models.delete(key));
    models.set(key, known);
  }
  return known;
}
const models = new Map<string, Promise<string>>();

export const jobTypes = (s: AbortSignal) => get<Result<'listJobTypes'>>(v1 + 'job-types', {}, s);

export const inbox = (q: Query, s: AbortSignal) => get<Result<'listInbox'>>(v1 + 'inbox', q, s);
export const inbound = (key: string, s: AbortSignal) => get<Result<'showInbox'>>(v1 + 'inbox/' + id(key), {}, s);

export const actions = (q: Query, s: AbortSignal) => get<Result<'listActions'>>(v1 + 'actions', q, s);
export const action = (key: string, s?: AbortSignal) => get<Result<'showAction'>>(v1 + 'actions/' + id(key), {}, s);

export const cluster = (s: AbortSignal) => get<Result<'showCluster'>>(v1 + 'cluster', {}, s);
