// The questions that the console asks, one function each.
import { get, text, type Query } from './call';
import { exactly } from './json';
import type * as T from './types';

const v1 = '/api/v1/';
const id = encodeURIComponent;

export const overview = (period: string, tenant: string, s: AbortSignal) => get<T.Overview>(v1 + 'overview', { period, tenant }, s);
export const money = (period: string, tenant: string, s: AbortSignal) => get<T.MoneyFlow>(v1 + 'money', { period, tenant }, s);
export const work = async (tenant: string, s: AbortSignal) => (await get<T.List<T.Work>>(v1 + 'work', { tenant }, s)).items;
export const search = (q: string, s?: AbortSignal) => get<T.Found>(v1 + 'search', { q }, s);

export const transfers = (q: Query, s: AbortSignal) => get<T.List<T.Transfer>>(v1 + 'transfers', q, s);
export const transfer = (key: string, s: AbortSignal) => get<T.TransferDetail>(v1 + 'transfers/' + id(key), {}, s);
export const suspense = (q: Query, s: AbortSignal) => get<T.List<T.Transfer>>(v1 + 'suspense', q, s);
export const record = (key: string, s: AbortSignal) => get<T.PaymentRecord>(v1 + `transfers/${id(key)}/record`, {}, s, exactly);

export const batches = (q: Query, s: AbortSignal) => get<T.BatchPage>(v1 + 'batches', q, s);
export const batch = (key: string, s: AbortSignal) => get<T.Batch>(v1 + 'batches/' + id(key), {}, s);

export const instances = (q: Query, s: AbortSignal) => get<T.List<T.Instance>>(v1 + 'instances', q, s);
export const instance = (key: string, s: AbortSignal) => get<T.InstanceDetail>(v1 + 'instances/' + id(key), {}, s, exactly);
export const paymentOf = (key: string, s: AbortSignal) => get<{ payment?: T.Transfer }>(v1 + `instances/${id(key)}/payment`, {}, s);
export const history = (key: string, s: AbortSignal) => get<T.List<T.Event>>(v1 + `instances/${id(key)}/history`, {}, s, exactly);
export const incidents = (q: Query, s: AbortSignal) => get<T.List<T.Incident>>(v1 + 'incidents', q, s);

export const definitions = (q: Query, s: AbortSignal) => get<T.List<T.Definition>>(v1 + 'definitions', q, s);
export const definition = (key: string, s: AbortSignal) => get<T.DefinitionDetail>(v1 + 'definitions/' + id(key), {}, s);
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

export const jobTypes = (s: AbortSignal) => get<T.List<T.JobType>>(v1 + 'job-types', {}, s);

export const inbox = (q: Query, s: AbortSignal) => get<T.List<T.Inbound>>(v1 + 'inbox', q, s);
export const inbound = (key: string, s: AbortSignal) => get<T.Inbound>(v1 + 'inbox/' + id(key), {}, s);

export const actions = (q: Query, s: AbortSignal) => get<T.List<T.Action>>(v1 + 'actions', q, s);
export const action = (key: string, s: AbortSignal) => get<T.Action>(v1 + 'actions/' + id(key), {}, s);

export const cluster = (s: AbortSignal) => get<T.Cluster>(v1 + 'cluster', {}, s);
