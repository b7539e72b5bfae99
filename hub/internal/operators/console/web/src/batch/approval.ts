// The request and the approval of a held batch. Each gets its preview from the server, without the rows that the user leaves out.
import { type Act, answer } from '../act/acts';
import { at, type BatchPreview } from '../api/batches';
import type { Action } from '../api/types';
import type { Key } from '../texts/index.svelte';
import { risksOf } from './warnings';

function withoutRows(act: Act, batch: BatchPreview, rows: number[]): Act {
  const leaveOut = rows.length ? rows.toSorted((a, b) => a - b) : undefined;
  return {
    ...act, effect: undefined, explanation: undefined, risks: risksOf(batch), body: () => ({ leaveOut }),
    command: v => [...act.command(v), ...(leaveOut ? ['--leave-out', leaveOut.join()] : [])],
  };
}

export const payBatch = (b: BatchPreview, verb: 'approve' | 'approve-new-rows', label: Key, leftOut: number[]): Act => withoutRows({
  title: label, subject: b.file || b.correlationId, button: label, danger: verb === 'approve', path: `${at(b.batchId)}/${verb}`, fields: [],
  body: () => ({}), command: () => ['batch', verb, b.batchId, '--tenant', b.payerFsp],
}, b, leftOut);

export const approveBatch = (a: Action, b: BatchPreview, leftOut: number[]): Act => withoutRows(answer(a, true), b, leftOut);
