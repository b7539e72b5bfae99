import { setTimeout as sleep } from 'node:timers/promises';

import { WaitTimeoutError } from './errors.js';
import { Routes } from './generated/routes.js';
import type { Payment } from './generated/types.js';

/** The hub responds at once about a payment that waits for its payer, so the reads need a pause. */
const pollMs = 500;

/** Calls one hub. A call that gets a 429, a 5xx or no response is repeated with the same idempotency key. */
export class Client extends Routes {
  /** Returns a payment once it is COMMITTED or ABORTED. After about `timeoutMs`, it throws a WaitTimeoutError. */
  async wait(id: string, timeoutMs = 300_000): Promise<Payment> {
    const deadline = performance.now() + timeoutMs;
    for (;;) {
      const payment = await this.payment(id);
      if (payment.state === 'COMMITTED' || payment.state === 'ABORTED') return payment;
      if (performance.now() >= deadline) throw new WaitTimeoutError(payment);
      await sleep(pollMs);
    }
  }
}
