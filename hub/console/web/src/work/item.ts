// The words and the page of an item of work. What the catalogue lacks is shown in payhub's own English.
import { pathOf } from '../api/submissions';
import type { WorkItem } from '../api/types';
import { money } from '../format';
import { part, to } from '../route.svelte';
import { named } from '../texts/index.svelte';

/** The kinds that have one sentence for all causes, with the prefix of their causes' names. */
const causeNames: Record<string, string> = { approvals: 'action.kind', breaks: 'break', incidents: 'incident.type' };

export function summaryOf({ kind, cause, summary, about, tenantId }: WorkItem): string {
  const prefix = causeNames[kind];
  const place = [tenantId, about.rail ?? about.system].filter(Boolean).join('/');
  const values = { summary, place, cause: named(prefix, cause ?? '') };
  return named('item', cause && !prefix ? `${kind}.${cause}` : kind, summary, values);
}

/** An offer's id can mean something else for each kind. */
export const labelOf = (item: WorkItem, { id, label }: { id: string; label: string }): string => named('offer', `${item.kind}.${id}`, label);

export const amountsOf = (item: WorkItem): string => item.amounts.map(a => money(a.amount, a.currency)).join(' + ');

/** The page of the most specific thing that an item is about. */
export function pageOf({ kind, about, tenantId = '' }: WorkItem): string | undefined {
  if (about.submissionId) return to(pathOf({ tenantId, rail: about.rail ?? '', id: about.submissionId }));
  if (kind === 'placesDown' || (about.rail && !about.inboxKey)) return to('/places');
  const pages = {
    actions: about.actionId, breaks: about.breakId, inbox: about.inboxKey, tasks: about.userTaskKey,
    // The two sides of a scheme's payment can share a transaction id.
    payments: about.transactionId && (about.processInstanceKey ?? about.transactionId),
    instances: about.processInstanceKey, batches: about.batchId, reconciliations: about.reconciliationId,
  };
  const [page, id] = Object.entries(pages).find(([, key]) => key) ?? [];
  return id ? to(`/${page}/${part(id)}`) : undefined;
}
