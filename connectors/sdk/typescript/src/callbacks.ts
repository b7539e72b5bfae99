import { createHash, createHmac, timingSafeEqual } from 'node:crypto';
import { stringify } from 'lossless-json';

const MAX_BODY = 1 << 20;
const PAYMENT_APIS = ['transfer', 'gsma.transfer', 'gsma.deposit', 'gsma.transaction', 'collection'];

/** What a callback is about: the tenant, and the message name and correlation key that the flow waits for. */
export interface Subject {
  tenant: string;
  message: string;
  key: string;
}

/** A rail's final result for a payment. It lets the hub detect a success that arrives after the flow has ended. */
export interface Payment {
  succeeded: boolean;
  /** The rail takes money from the payer, rather than paying the payee. */
  collected?: boolean;
  /** As the payment API returned it. The default is the correlation key. */
  transactionId?: string;
}

/** The verified content of a callback. */
export interface Callback {
  variables: object;
  payment?: Payment;
}

/** The settings of one rail's callbacks. */
export interface CallbackOptions {
  rail: string;
  /** Where the rail reaches this connector. */
  baseUrl: string;
  /** At least 32 bytes, the same for all replicas. */
  key: Uint8Array;
  /** The hub's HTTP listener. */
  hubUrl: string;
  /** Calls the hub. Pass your own to add TLS settings or credentials. */
  fetch?: typeof fetch;
  /** How long the hub buffers a message for a flow that is not waiting yet. The default is 60. */
  ttlSeconds?: number;
}

/** Signs callback URLs, and forwards callbacks to the hub. It keeps no state, so any replica can serve any URL. */
export class Callbacks {
  readonly #options: CallbackOptions;

  constructor(options: CallbackOptions) {
    if (options.key.length < 32) throw new Error('the callback key needs at least 32 bytes');
    this.#options = options;
  }

  /** Returns the URL to give to the rail. It is a credential. */
  url(subject: Subject): string {
    const parts = [subject.tenant, subject.message, subject.key, this.#sign(subject)];
    return [this.#options.baseUrl.replace(/\/$/, ''), ...parts.map(encodeURIComponent)].join('/');
  }

  /**
   * Returns the HTTP status to respond with: 200 only once the hub has stored the message. `rawPath` is still
   * percent-encoded. `read` must verify the rail's signature or query the rail, and returns null to reject with 400.
   */
  async handle(
    method: string,
    rawPath: string,
    body: Buffer,
    read: (subject: Subject, body: Buffer) => Promise<Callback | null> | Callback | null,
  ): Promise<number> {
    const subject = this.#verify(rawPath);
    if (!subject) return 403;
    try {
      const callback = body.length > MAX_BODY ? null : await read(subject, body);
      if (!callback) return 400;
      const { hubUrl, fetch: post = fetch } = this.#options;
      const response = await post(hubUrl.replace(/\/$/, '') + '/inbox/v1/messages', {
        method: 'POST',
        headers: { 'Content-Type': 'application/json' },
        body: stringify({ ...this.#message(subject, callback), raw: { method, body: body.toString() } }),
        signal: AbortSignal.timeout(10_000),
      });
      await response.body?.cancel();
      if (response.status === 202) return 200;
      console.error(`cannot forward the callback ${subject.message}: the hub responded ${String(response.status)}`);
    } catch (error) {
      console.error(`cannot forward the callback ${subject.message}: ${error instanceof Error ? error.name : 'error'}`);
    }
    return 503;
  }

  #verify(rawPath: string): Subject | null {
    try {
      const parts = rawPath.replace(/\?.*/s, '').split('/').slice(-4).map(decodeURIComponent);
      const [tenant = '', message = '', key = '', signature = ''] = parts;
      const subject = { tenant, message, key };
      return timingSafeEqual(Buffer.from(this.#sign(subject)), Buffer.from(signature)) ? subject : null;
    } catch {
      return null; // a malformed escape, or a signature of another length
    }
  }

  #sign({ tenant, message, key }: Subject): string {
    const signed = [tenant, message, key].map((part) => `${String(Buffer.byteLength(part))}:${part}`).join('');
    return createHmac('sha256', this.#options.key).update(signed).digest().subarray(0, 18).toString('base64url');
  }

  #message({ tenant, message: name, key }: Subject, { variables, payment }: Callback): object {
    const { rail, ttlSeconds = 60 } = this.#options;
    const digest = createHash('sha256')
      .update(stringify(variables) ?? '')
      .digest('hex');
    const id = `${name} ${key} ${digest}`;
    const message = { tenant, channel: rail, source: rail, name, key, id, variables, patienceSeconds: ttlSeconds };
    if (!payment) return message;
    return {
      ...message,
      facts: { state: payment.succeeded ? 'completed' : 'failed', collected: payment.collected ?? false },
      aliases: PAYMENT_APIS.map((api) => ({ api, key: payment.transactionId ?? key })),
    };
  }
}
