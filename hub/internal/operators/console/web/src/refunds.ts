// What the lists and the page of a payment say about its refunds.
import type { PaymentRecord, Transfer } from './api/types';
import { sumOf } from './format';

type Refund = PaymentRecord['refunds'][number];

/** The fees that some refunds have given back to the payer, on top of their amounts. It is empty if there are none. */
export function feeReturnedBy(refunds: Refund[]): string {
  return sumOf(refunds.filter(isPaid).flatMap(r => r.returnedFees ?? []).filter(fee => fee.bearer === 'PAYER'));
}

export const haveReturnedFees = (refunds: Refund[]): boolean => refunds.some(r => isPaid(r) && r.returnedFees);

const isPaid = (r: Refund) => r.state === 'COMMITTED' && !r.summary?.undone;

/** A refund is a request and then a payment. Where both are listed, only the payment has the parties and the outcome. */
export const withoutListedRefunds = (requests: Transfer[], payments: Transfer[]): Transfer[] =>
  requests.filter(({ details }) => details?.summary?.kind !== 'refund' || !payments.some(x => x.transactionId === details.transferId));
