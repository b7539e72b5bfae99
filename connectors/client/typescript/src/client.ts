import { setTimeout as sleep } from 'node:timers/promises';

import { WaitTimeoutError } from './errors.js';
import { eventOf, type WireEvent } from './events.js';
import type * as api from './generated/types.js';
import { send } from './retry.js';

export interface ClientOptions {
  /** The hub's address, without /v1. */
  url: string;
  /** An API key or an access token. */
  key?: string;
  /** It is required only if the credential has several. */
  tenant?: string;
  /** Pass one for a client certificate or a proxy. */
  fetch?: typeof fetch;
  /** Bounds the requests of one call. The default is 6. */
  maxAttempts?: number;
}

/** The query parameters of a list. */
export type Query = Record<string, string>;

interface Page<T> {
  items: T[];
  next?: string;
  hasMore?: boolean;
}

/** The hub responds at once about a payment that waits for its payer, so the reads need a pause. */
const pollMs = 500;

const pathOf = (...segments: string[]): string => `/v1/${segments.map(encodeURIComponent).join('/')}`;

/** Calls one hub. A call that gets a 429, a 5xx or no response is repeated with the same idempotency key. */
export class Client {
  readonly #options: ClientOptions;

  constructor(options: ClientOptions) {
    this.#options = options;
  }

  /** Creates a payment once for an idempotency key. The payment may not be final yet. */
  createPayment(idempotencyKey: string, request: api.PaymentRequest): Promise<api.Payment> {
    return this.request('POST', '/v1/payments', idempotencyKey, request);
  }

  /** Reads a payment. It waits a few seconds for one that is neither final nor has a next action. */
  payment(id: string): Promise<api.Payment> {
    return this.request('GET', pathOf('payments', id));
  }

  /** Responds to a payment's next action. */
  confirm(id: string, request: api.ConfirmRequest = {}): Promise<api.Payment> {
    return this.request('POST', pathOf('payments', id, 'confirm'), undefined, request);
  }

  /** Cancels a payment that has not been sent. */
  cancel(id: string): Promise<api.Payment> {
    return this.request('POST', pathOf('payments', id, 'cancel'));
  }

  /** Refunds a payment once for an idempotency key, and returns the refund. */
  refund(id: string, idempotencyKey: string, request: api.RefundRequest = {}): Promise<api.Payment> {
    return this.request('POST', pathOf('payments', id, 'refunds'), idempotencyKey, request);
  }

  /** Returns a payment once it is COMMITTED or ABORTED. After about `timeoutMs`, it throws a WaitTimeoutError. */
  async wait(id: string, timeoutMs = 300_000): Promise<api.Payment> {
    const deadline = performance.now() + timeoutMs;
    for (;;) {
      const payment = await this.payment(id);
      if (payment.state === 'COMMITTED' || payment.state === 'ABORTED') return payment;
      if (performance.now() >= deadline) throw new WaitTimeoutError(payment);
      await sleep(pollMs);
    }
  }

  /** Iterates over the payments that match a query, newest first. */
  payments(query: Query = {}): AsyncGenerator<api.Payment> {
    return this.#items('/v1/payments', query);
  }

  /** Reads an account that the key lists. */
  balance(partyType: string, id: string): Promise<api.Balance> {
    return this.request('GET', pathOf('accounts', partyType, id, 'balance'));
  }

  /** Iterates over the entries of an account that the key lists, newest first. */
  statement(partyType: string, id: string, query: Query = {}): AsyncGenerator<api.StatementEntry> {
    return this.#items(pathOf('accounts', partyType, id, 'statement'), query);
  }

  /**
   * Iterates over the pages of the event feed up to its present end. Store each page's `next` together with the effects
   * of its items, and pass it as `after` the next time.
   */
  async *events(query: Query = {}): AsyncGenerator<api.EventList> {
    for await (const { items, next = '', hasMore = false } of this.#pages<WireEvent>('/v1/events', query)) {
      yield { items: items.map(eventOf), next, hasMore };
      if (!hasMore) return;
    }
  }

  /** Creates a webhook once for an idempotency key, and returns it with its secret. */
  createWebhook(idempotencyKey: string, request: api.WebhookRequest): Promise<api.Webhook> {
    return this.request('POST', '/v1/webhooks', idempotencyKey, request);
  }

  /** Calls any JSON route with retries, and returns the response's value. */
  async request<T = unknown>(method: string, path: string, idempotencyKey?: string, body?: object): Promise<T> {
    const { url, key, tenant, fetch: transport = fetch, maxAttempts = 6 } = this.#options;
    const headers = new Headers({ 'Content-Type': 'application/json', Prefer: 'wait=5' });
    if (key) headers.set('Authorization', `Bearer ${key}`);
    if (tenant) headers.set('Platform-TenantId', tenant);
    if (idempotencyKey) headers.set('Idempotency-Key', idempotencyKey);
    const call = { url: new URL(url.replace(/\/$/, '') + path), method, headers, body: body && JSON.stringify(body) };
    return (await send(transport, call, maxAttempts)) as T;
  }

  async *#items<T>(path: string, query: Query): AsyncGenerator<T> {
    for await (const page of this.#pages<T>(path, query)) yield* page.items;
  }

  async *#pages<T>(path: string, query: Query): AsyncGenerator<Page<T>> {
    for (const [name, value] of Object.entries<unknown>(query)) {
      // To leave out a filter whose value is missing would list other customers' payments.
      if (value === undefined || value === null) throw new TypeError(`the query parameter ${name} has no value`);
    }
    const parameters = new URLSearchParams(query);
    for (;;) {
      const page = await this.request<Page<T>>('GET', `${path}?${parameters.toString()}`);
      yield page;
      if (!page.next) return;
      parameters.set('after', page.next);
    }
  }
}
