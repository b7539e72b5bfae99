// An offer of the list of work, as an act. The offer has the request, so a new kind needs no code here.
import * as batches from '../api/batches';
import { post } from '../api/call';
import * as payhub from '../api/payhub';
import { download } from '../api/submissions';
import type { Offer, WorkItem } from '../api/types';
import { risksOf } from '../batch/warnings';
import { named } from '../texts/index.svelte';
import { labelOf } from '../work/item';
import { type Act, answer, type Field } from './acts';

/** The kinds of action that their effect describes in full. The page of any other has more to check, such as the rows of a batch. */
const describedByEffect = new Set([
  'assign', 'refund', 'return', 'correct', 'recover-receivable', 'write-off', 'pay-again', 'decide', 'decide-submission', 'fund',
  'pause-rail', 'resume-rail',
]);

/** Reports whether an offer is taken on the page of its item, because a dialog cannot show what the user must see. */
export function needsItsPage(item: WorkItem, offer: Offer): boolean {
  if (offer.kind === 'approve') return !offer.effect || !describedByEffect.has(item.cause ?? '');
  return offer.kind === 'retry-rows' || offer.kind === 'complete-task' && offer.inputs.length > 0;
}

function fieldsOf({ amounts }: WorkItem, { kind, inputs }: Offer): Field[] {
  if (kind === 'upload-response') return [{ name: 'content', label: 'batch.file', kind: 'file', needed: true }];
  return inputs.map(name => ({
    name, label: { text: named('input', name) }, kind: name === 'charge' ? 'amount' : 'text', currency: amounts[0]?.currency, needed: true,
  }));
}

export async function actOf(item: WorkItem, offer: Offer): Promise<Act> {
  const { actionId = '', submissionId = '', rail = '' } = item.about, tenantId = item.tenantId ?? '';
  if (offer.kind === 'approve' || offer.kind === 'refuse') {
    return { ...answer(await payhub.action(actionId), offer.kind === 'approve'), evidence: item.evidence };
  }
  const label = { text: labelOf(item, offer) };
  const act: Act = {
    title: label, button: label, subject: '', evidence: item, path: offer.path, fields: fieldsOf(item, offer),
    body: v => ({ ...offer.body, ...Object.fromEntries(offer.inputs.map(name => [name, v[name]?.trim()])) }),
    command: v => ['work', 'do', item.id, offer.id, ...offer.inputs.flatMap(name => ['--input', `${name}=${v[name]?.trim()}`])],
  };
  const onRail = ['--tenant', tenantId, '--rail', rail];
  if (offer.kind === 'upload-response') act.command = v => ['submission', 'upload', v.name || '…', ...onRail];
  if (offer.kind === 'approve-batch' || offer.kind === 'approve-new-rows') {
    act.risks = risksOf(await batches.preview(item.about.batchId ?? '', { page: 1, mark: '' }));
  }
  if (offer.needsReason) return act;

  act.effect = { text: named('offer.effect', offer.id, offer.effect ?? '') };
  if (offer.kind !== 'download') return { ...act, send: body => post(offer.path, body) };
  return {
    ...act, send: () => download({ tenantId, rail, id: submissionId }),
    command: () => ['submission', 'download', submissionId, ...onRail, '--file', '…'],
  };
}
