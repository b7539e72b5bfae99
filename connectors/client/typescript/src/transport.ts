// Turns the calls of routes into requests.
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';

import { eventOf, type WireEvent } from './events.js';
import { send } from './retry.js';

export interface ClientOptions {
  /** The hub's address, without /v1. */
  url: string;
  /** An API key or an access token. */
  key?: string | undefined;
  /** It is required only if the credential has several. */
  tenant?: string | undefined;
  /** Pass one for a client certificate or a proxy. */
  fetch?: typeof fetch;
  /** Bounds the requests of one call. The default is 6. */
  maxAttempts?: number;
  /** Bounds one attempt, with its response's body. The default is 30 s. */
  timeoutMs?: number;
}

/** The query parameters of a call. */
export type Query = Record<string, string>;

/** The content of a file, such as a stream from `createReadStream`. */
export type Upload = Uint8Array | AsyncIterable<Uint8Array | string>;

interface Call {
  method: string;
  path: string;
  idempotencyKey?: string;
  query?: Query;
  body?: object;
  file?: Upload;
  /** The paths to the amounts in the body. */
  amounts?: string[];
  /** The paths to the events in the response. */
  events?: string[];
  isDownload?: boolean;
}

export const pathOf = (...segments: string[]): string => `/v1/${segments.map(encodeURIComponent).join('/')}`;

export class Transport {
  /** It is a function, so that a logged client does not show its key. */
  private readonly options: () => ClientOptions;

  constructor(options: ClientOptions) {
    this.options = () => options;
  }

  /** Calls any JSON route with retries, and returns the response's value. */
  request<T = unknown>(method: string, path: string, idempotencyKey?: string, body?: object): Promise<T> {
    return this.call({ method, path, idempotencyKey, body });
  }

  protected async call<T>(call: Call): Promise<T> {
    const options = this.options();
    const { method, file, amounts = [], events = [] } = call;
    const json = call.body && JSON.stringify(change(call.body, amounts, withoutTrailingZeros));
    const content = !file || file instanceof Uint8Array ? file : await buffer(Readable.from(file));
    const body = content ? new Uint8Array(content) : json;
    const request = { url: urlOf(options, call), method, headers: headersOf(options, call), body };
    // A download is read whole, so that a broken one is repeated and never looks like a shorter file.
    const parse = async (response: Response): Promise<unknown> =>
      call.isDownload
        ? Readable.from(Buffer.from(await response.arrayBuffer()), { objectMode: false })
        : change(await response.json(), events, (event) => eventOf(event as WireEvent));
    return (await send(options, request, parse)) as T;
  }

  /** Only a feed has `hasMore`, and then always a `next`. */
  protected async *pages<T>(call: Call): AsyncGenerator<T> {
    for (let { query } = call; ;) {
      const page = await this.call<{ next?: string; hasMore?: boolean }>({ ...call, query });
      const { next, hasMore = true } = page;
      yield page as T;
      if (!next || !hasMore) return;
      query = { ...query, after: next };
    }
  }

  protected async *items<T>(call: Call): AsyncGenerator<T> {
    for await (const page of this.pages<{ items: T[] }>(call)) yield* page.items;
  }
}

function urlOf({ url }: ClientOptions, { path, query = {} }: Call): URL {
  if (!/^https?:\/\/[^@]+$/i.test(url)) throw new TypeError('the URL must be like https://hub.example');
  const address = new URL(url.replace(/\/$/, '') + path);
  for (const [name, value] of Object.entries<string | null | undefined>(query)) {
    // To leave out a filter whose value is missing would list other customers' payments.
    if (value === undefined || value === null) throw new TypeError(`the query parameter ${name} has no value`);
    address.searchParams.set(name, value);
  }
  return address;
}

/** Its error does not quote the value, which may be a secret. */
function headersOf({ key, tenant }: ClientOptions, { idempotencyKey, file }: Call): Record<string, string> {
  const headers: Record<string, string> = {
    'Content-Type': file ? 'application/octet-stream' : 'application/json',
    Prefer: 'wait=5',
  };
  if (key) headers.Authorization = `Bearer ${key.trim()}`; // A key from a file ends in a line break.
  if (tenant) headers['Platform-TenantId'] = tenant;
  if (idempotencyKey) headers['Idempotency-Key'] = idempotencyKey;
  for (const [name, value] of Object.entries(headers)) {
    if (/[^ -~]/.test(value)) throw new TypeError(`the header ${name} must be printable ASCII`);
  }
  return headers;
}

/** Equal amounts must make the same request. */
function withoutTrailingZeros(amount: unknown): unknown {
  return typeof amount === 'string' && /^\d+\.\d+$/.test(amount) ? amount.replace(/\.?0+$/, '') : amount;
}

/** Returns a copy in which the values at some paths are replaced. An array adds nothing to a path. */
function change(root: unknown, paths: string[], replace: (value: unknown) => unknown): unknown {
  const at = (value: unknown, path: string[]): unknown => {
    const [name, ...rest] = path;
    if (Array.isArray(value)) return value.map((item) => at(item, path));
    if (!name) return replace(value);
    if (typeof value !== 'object' || !value || !(name in value)) return value;
    return { ...value, [name]: at((value as Record<string, unknown>)[name], rest) };
  };
  return paths.reduce((value, path) => at(value, path.split('.')), root);
}
