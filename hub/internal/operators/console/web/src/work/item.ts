// The words and the page of an item of work. What the catalogue lacks is shown in payhub's own English.
import { pathOf } from '../api/submissions';
import type { Schemas, WorkItem } from '../api/types';
import { count, money, words } from '../format';
import { reasonOf } from '../reasons';
import { part, to } from '../route.svelte';
import { firstComplete, language, named, t } from '../texts/index.svelte';

/** What an item and the evidence of an approval have in common. */
export type Described = Pick<Schemas['WorkEvidence'], 'kind' | 'cause' | 'summary' | 'amounts' | 'facts'>;

/** The kinds that have one sentence for all causes, with the prefix of their causes' names. */
const causeNames: Record<string, string> = { approvals: 'action.kind', breaks: 'break', incidents: 'incident.type' };

const written = (a?: Schemas['Amount']): string => money(a?.amount, a?.currency);

/** What is wrong, where, and for how much. It has no personal data, so a viewer reads the same. */
export function headlineOf(item: Described): string {
  const { kind, cause = '', facts = {} } = item;
  const values = {
    amount: amountsOf(item).replace(/^-/, ''), recorded: written(facts.recorded), cause: named(causeNames[kind], cause),
    place: facts.place, date: facts.date, by: facts.by, client: facts.client, flow: facts.flow, step: facts.step && words(facts.step),
    operation: facts.operation && named('operation', facts.operation).toLowerCase(),
    rows: facts.rows ? count(facts.rows) : '', total: facts.totalRows ? count(facts.totalRows) : '',
  };
  const names = [[kind, cause].filter(Boolean).join('.'), ...(causeNames[kind] ? [kind] : [])];
  const forms = [facts.variant && `.${facts.variant}`, facts.rows === 1 && '.one', '', '.short'].filter(form => typeof form === 'string');
  return firstComplete(names.flatMap(name => forms.map(form => `item.${name}${form}`)), values) || item.summary;
}

export function partiesOf({ facts: { payerName: payer, payeeName: payee } = {} }: Described): string {
  return firstComplete(['item.parties', 'item.parties.from', 'item.parties.to'], { payer, payee });
}

/** The report of a webhook is payhub's own English, and no quotation. */
export const technicalOf = (item: Described) => (item.kind === 'webhooks' && language() !== 'en' ? item.facts?.report : undefined);

/** The other facts, as pairs of a label and a value. */
export function detailsOf(item: Described): [string, string][] {
  const f = item.facts ?? {};
  const quoted = (text?: string) => text && t('item.quoted', { text });
  const details: [string, string | undefined][] = [
    [named('item.report', item.kind, t('item.report')), technicalOf(item) ? '' : quoted(f.report)],
    [t('item.code'), f.code && reasonOf(f.code)],
    [t('item.reason'), quoted(f.reason)],
    [t('item.typed'), quoted(f.typed)],
    [t('item.account'), f.account],
    [t('item.file'), f.file],
    [t('item.message'), f.message],
    [t('item.payment'), written(f.amount) === amountsOf(item) || f.recorded ? '' : written(f.amount)],
    [t('item.debit'), written(f.debit)],
  ];
  return details.filter((detail): detail is [string, string] => !!detail[1]);
}

/** An offer's id can mean something else for each kind. */
export const labelOf = (item: WorkItem, { id, label }: { id: string; label: string }): string => named('offer', `${item.kind}.${id}`, label);

export const amountsOf = (item: Described): string => item.amounts.map(written).join(' + ');

/** The page of the most specific thing that an item is about. */
export function pageOf({ kind, about, tenantId = '' }: WorkItem): string | undefined {
  if (about.submissionId) return to(pathOf({ tenantId, rail: about.rail ?? '', id: about.submissionId }));
  if (kind === 'placesDown' || (about.rail && !about.inboxKey)) return to('/places');
  if (kind === 'keys') return to('/keys', { tenant: tenantId });
  const pages = {
    actions: about.actionId, breaks: about.breakId, inbox: about.inboxKey, tasks: about.userTaskKey,
    // The two sides of a scheme's payment can share a transaction id.
    payments: about.transactionId && (about.processInstanceKey ?? about.transactionId),
    instances: about.processInstanceKey, batches: about.batchId, reconciliations: about.reconciliationId,
  };
  const [page, id] = Object.entries(pages).find(([, key]) => key) ?? [];
  return id ? to(`/${page}/${part(id)}`) : undefined;
}
