import { UnknownOutcomeError } from './errors.js';
import type { Incoming, Result, Validation, ValidationResult } from './generated/rail.js';
import { member } from './results.js';
import { variables } from './settings.js';

async function post(url: string, request: RequestInit = {}): Promise<string> {
  const signal = AbortSignal.timeout(30_000);
  const response = await fetch(url, { ...request, method: 'POST', redirect: 'error', signal });
  const text = await response.text();
  if (!response.ok) throw new UnknownOutcomeError(`payhub returned HTTP ${String(response.status)}`);
  return text;
}

/** A client of payhub. A method throws unless payhub has accepted the request, so the provider repeats its own. */
export class Hub {
  readonly #key: string;

  constructor(
    private readonly url: string,
    private readonly tenant: string,
    private readonly rail: string,
    key: string,
  ) {
    this.#key = key;
  }

  /** Returns the client that the variables HUB_* describe. */
  static fromEnvironment(): Hub {
    const set = variables('HUB_URL', 'HUB_TENANT', 'HUB_RAIL', 'HUB_KEY');
    if (!set)
      throw new Error('set HUB_URL, HUB_TENANT, HUB_RAIL and HUB_KEY, with which the adapter reports to payhub');
    return new Hub(set.HUB_URL, set.HUB_TENANT, set.HUB_RAIL, set.HUB_KEY);
  }

  /** Pushes an operation's result. Without a result, payhub queries the operation. */
  async push(reference: string | undefined, result?: Result): Promise<void> {
    await this.send('results', result ? member(reference, result) : { reference });
  }

  /** Reports money that payhub did not request, and returns its transaction id. */
  async reportIncoming(payment: Incoming): Promise<string> {
    return (JSON.parse(await this.send('incoming', payment)) as { transactionId: string }).transactionId;
  }

  /** Checks an account before the provider takes the customer's money. */
  async validateIncoming(payment: Validation): Promise<ValidationResult> {
    return JSON.parse(await this.send('validations', payment)) as ValidationResult;
  }

  /** Makes payhub query the operation that came with this address. */
  async callBack(callbackUrl: string): Promise<void> {
    await post(callbackUrl);
  }

  private send(route: string, body: object): Promise<string> {
    return post(`${this.url.replace(/\/$/, '')}/rails/${route}/${this.tenant}/${this.rail}`, {
      headers: { authorization: `Bearer ${this.#key}`, 'content-type': 'application/json' },
      body: JSON.stringify(body),
    });
  }
}
