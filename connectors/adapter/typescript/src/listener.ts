import Fastify from 'fastify';
import type { FastifyError, FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { createRemoteJWKSet, jwtVerify } from 'jose';
import { Histogram } from 'prom-client';

import { explain, HttpError, UnauthorizedError, UnknownOutcomeError } from './errors.js';
import type { Settings } from './settings.js';
import { traced } from './trace.js';

const duration = new Histogram({
  name: 'payhub_adapter_request_seconds',
  help: 'The duration of requests.',
  labelNames: ['operation', 'status'],
});

// The hub must close an idle connection first, or a request could be lost on it.
const KEEP_ALIVE_MS = 120_000;

export type Request<Body = unknown> = FastifyRequest<{
  Body: Body;
  Params: { id: string };
  Querystring: Partial<Record<string, string>>;
}>;

export type Handler<Body> = (request: Request<Body>, signal: AbortSignal, reply: FastifyReply) => unknown;

/** Returns a percent-encoded header. */
export function header(request: Request, name: string): string | undefined {
  const value = request.headers[name];
  return typeof value === 'string' ? decodeURIComponent(value) : undefined;
}

export function missing(name: string): never {
  throw new HttpError(400, `the request lacks ${name}`);
}

export function parameter(request: Request, name: string): string {
  return request.query[name] ?? missing(name);
}

export function time(text: string): Date {
  const date = new Date(text);
  if (Number.isNaN(date.getTime())) throw new HttpError(400, 'a time is not in the format of RFC 3339');
  return date;
}

/** Runs a call, and fails after a timeout even if the call ignores its signal. */
export async function within<T>(ms: number, call: (signal: AbortSignal) => T | Promise<T>): Promise<T> {
  const controller = new AbortController();
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<never>((_resolve, reject) => {
    timer = setTimeout(() => {
      reject(new UnknownOutcomeError('the adapter timed out'));
      controller.abort();
    }, ms);
  });
  try {
    return await Promise.race([timeout, call(controller.signal)]);
  } finally {
    clearTimeout(timer);
  }
}

function verifyTokens(app: FastifyInstance, oauth: NonNullable<Settings['oauth']>): void {
  const keys = createRemoteJWKSet(new URL(oauth.OAUTH_JWKS_URL));
  app.addHook('onRequest', async (request) => {
    try {
      await jwtVerify(request.headers.authorization?.replace(/^Bearer /, '') ?? '', keys, {
        algorithms: ['RS256', 'PS256', 'ES256'],
        issuer: oauth.OAUTH_ISSUER,
        audience: oauth.OAUTH_AUDIENCE,
        requiredClaims: ['exp'],
        clockTolerance: 60,
      });
    } catch (error) {
      console.warn(`a token was rejected: ${String(error)}`);
      throw new UnauthorizedError();
    }
  });
}

/** Authenticates, bounds and measures each request. It turns each error and timeout into an unknown outcome. */
export class Listener {
  readonly app: FastifyInstance;
  private readonly operations = new Map<string, string>();
  private running = 0;

  constructor(
    readonly settings: Settings,
    bodyLimit: number,
    private readonly schemas: Record<string, object> = {},
  ) {
    this.app = Fastify({
      https: settings.https ?? null,
      bodyLimit,
      requestTimeout: settings.timeoutMs,
      keepAliveTimeout: KEEP_ALIVE_MS,
      routerOptions: { maxParamLength: 1024 },
      ajv: { customOptions: { coerceTypes: false, strict: false } },
    });
    if (settings.oauth) verifyTokens(this.app, settings.oauth);
    this.app.setErrorHandler((error: FastifyError, _request, reply) => {
      const status = error instanceof HttpError ? error.status : (error.statusCode ?? 502);
      return reply.code(status).send({ reason: error.message });
    });
    this.app.addHook('onSend', (request, reply, _payload, next) => {
      const operation = this.operations.get(`${request.method} ${request.routeOptions.url ?? ''}`) ?? 'none';
      duration.observe({ operation, status: reply.statusCode }, reply.elapsedTime / 1000);
      // An idle connection would delay the stop.
      if (!this.app.server.listening) void reply.header('connection', 'close');
      next();
    });
  }

  /** Adds a route such as `PUT /operations/:id`. `body` names the contract's schema of its requests. */
  route<Body>(operation: string, route: string, body: string | null, handler: Handler<Body>): void {
    const [method = '', url = ''] = route.split(' ');
    this.operations.set(route, operation);
    this.app.route({
      method,
      url,
      schema: body ? { body: { ...this.schemas[body], components: { schemas: this.schemas } } } : {},
      handler: (request, reply) =>
        traced(request.headers, () => this.call((signal) => handler(request as Request<Body>, signal, reply))),
    });
  }

  private async call(handler: (signal: AbortSignal) => unknown): Promise<unknown> {
    if (this.running >= this.settings.maxRequests) throw new HttpError(429, 'the adapter has too many requests');
    this.running++;
    try {
      const response = await within(this.settings.timeoutMs, handler);
      if (response === undefined || response === null) throw new UnknownOutcomeError('the adapter returned no result');
      return response;
    } catch (error) {
      // Fastify would pass on the statusCode of a provider's error, and payhub would take it as the adapter's own.
      throw error instanceof HttpError ? error : new HttpError(502, explain(error));
    } finally {
      this.running--;
    }
  }
}
