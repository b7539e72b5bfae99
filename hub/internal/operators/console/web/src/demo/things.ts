// The five things that the demo suggests. The hub's own records show whether each is done.
import type { DemoWork } from '../api/demo.svelte';
import * as finance from '../api/finance';
import * as payhub from '../api/payhub';
import { part } from '../route.svelte';

export const actors = ['operator', 'approver'] as const;

/** The payment that the demo suggests. The demo itself never pays from this payer. */
export const suggested = { tenant: 'greenbank', from: '27710101999', to: '27713803912', amount: '25.00', currency: 'USD' };

export interface Thing {
  name: 'payment' | 'payroll' | 'deposit' | 'doubt' | 'break';
  actor: (typeof actors)[number];
  page: string;
  done: boolean;
  /** The page of the visitor's action that waits for its approval. */
  approval?: string;
}

export async function things(work: DemoWork, s: AbortSignal): Promise<Thing[]> {
  const [paid, batches, deposit, doubt, difference, waiting] = await Promise.all([
    payhub.transfers({ party: suggested.from, state: 'COMMITTED', limit: 1 }, s),
    payhub.batches({ batchId: work.payroll }, s),
    payhub.whereabouts(work.deposit, s),
    payhub.transfer(work.doubt, s),
    finance.breakCase(work.break, s),
    payhub.actions({ state: 'WAITING' }, s),
  ]);
  const approvalOf = (id: string) => {
    const found = waiting.items.find(a => a.action.targets.some(x => [x.batchId, x.transactionId, x.breakId].includes(id)));
    return found && '/actions/' + part(found.action.id);
  };
  const corrected = deposit.linked.some(l => l.state === 'COMMITTED');
  return [
    { name: 'payment', actor: 'operator', page: '/pay', done: paid.items.length > 0 },
    // After a rejection the operator has to request the payroll again.
    { name: 'payroll', actor: approvalOf(work.payroll) ? 'approver' : 'operator', page: '/batches/' + part(work.payroll), done: batches.data.length > 0 },
    { name: 'deposit', actor: 'operator', page: '/payments/' + part(work.deposit), done: corrected, approval: approvalOf(work.deposit) },
    { name: 'doubt', actor: 'operator', page: '/payments/' + part(work.doubt), done: doubt.state !== 'IN_DOUBT' },
    { name: 'break', actor: 'operator', page: '/breaks/' + part(work.break), done: difference.state !== 'OPEN', approval: approvalOf(work.break) },
  ];
}
