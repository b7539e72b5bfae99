// Calls to payhub: the same ones that any program may make.
import { connection } from './connection.svelte';
import { usable } from './json';
import { operator } from './operator.svelte';
import { Problem, classOf, kindOf } from './problem';
import { session, unauthenticated, type User } from './session.svelte';
import { t } from '../texts/index.svelte';

/** Parameters of a query; empty ones are left out. */
export type Query = Record<string, string | number | boolean | undefined>;

/** How long an answer may take, in ms. */
const patience = 30_000;

function address(path: string, query: Query = {}): string {
  const q = new URLSearchParams();
  for (const [name, value] of Object.entries(query)) if (value !== undefined && value !== '') q.set(name, String(value));
  return path + (q.size ? '?' + q : '');
}

async function call(method: string, path: string, query?: Query, body?: unknown, signal?: AbortSignal, more: Record<string, string> = {}): Promise<Response> {
  const headers: Record<string, string> = { Accept: 'application/json', ...more };
  const json = body !== undefined && !(body instanceof FormData);
  if (json) headers['Content-Type'] = 'application/json';
  if (operator.name && !session.user) headers['X-Operator'] = operator.name;
  if (session.user && session.idle) headers['X-User-Idle'] = 'true';
  const enough = AbortSignal.timeout(patience);
  let response: Response;
  try {
    response = await fetch(address(path, query), {
      method, headers, body: json ? JSON.stringify(body) : body as FormData | undefined, credentials: 'same-origin', cache: 'no-store', redirect: 'error',
      signal: signal ? AbortSignal.any([signal, enough]) : enough,
    });
  } catch (e) {
    if (signal?.aborted) throw e;
    connection.lost();
    throw new Problem('lost', t('problem.lost'), t('problem.lost.cure'));
  }
  // The payment API wants an API key, so a login would not help.
  const status = response.status === 401 && path.startsWith('/v1') ? 403 : response.status;
  if (status === 401) {
    connection.ended();
    unauthenticated();
  } else connection.answered();
  if (!response.ok) throw await refusal(response, status);
  return response;
}

/** Reads the error of either API: {error, cure, fact} of /api/v1, RFC 9457 of /v2, errorDescription of the payment API. */
async function refusal(response: Response, status: number): Promise<Problem> {
  const kind = kindOf(status);
  if (kind === 'session') return new Problem(kind, t('problem.session'), t('problem.session.cure'), 401);
  const body = await response.json().catch(() => ({}));
  const what = body.error ?? body.detail ?? body.errorDescription ?? t('problem.status', { status: response.status });
  const problem = new Problem(kind, String(what), String(body.cure ?? ''), status, body.violations);
  return Object.assign(problem, { sheet: body.sheet, cells: body.cells, fact: body.fact ?? { code: classOf(status) } });
}

/** Asks a question. */
export async function get<T>(path: string, query?: Query, signal?: AbortSignal, read = usable, headers?: Record<string, string>): Promise<T> {
  return read(await (await call('GET', path, query, undefined, signal, headers)).text()) as T;
}

/** Asks for a text, such as a model. */
export async function text(path: string, signal?: AbortSignal): Promise<string> {
  return (await call('GET', path, undefined, undefined, signal)).text();
}

/** Sends a request to the engine's REST API. The result is undefined for a 204. */
export async function engine<T>(method: string, path: string, body?: unknown, signal?: AbortSignal): Promise<T> {
  const response = await call(method, '/v2' + path, undefined, body, signal);
  return (response.status === 204 ? undefined : usable(await response.text())) as T;
}

/** The signed-in user. payhub responds with 404 or 501 if it has no login. */
export const currentUser = () => engine<User>('GET', '/authentication/me');

export const logout = () => call('POST', '/auth/logout');

/** Posts JSON, or a multipart form. The result is undefined for a 204. */
export async function post<T>(path: string, body: unknown, query?: Query, headers?: Record<string, string>): Promise<T> {
  const response = await call('POST', path, query, body, undefined, headers);
  return (response.status === 204 ? undefined : usable(await response.text())) as T;
}
