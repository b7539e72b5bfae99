import { RejectionError } from './ams-base.js';
import type { AccountSystem, Context } from './ams-base.js';
import { BusyError, having, HttpError, UnknownOutcomeError } from './errors.js';
import { schemas } from './generated/ams.js';
import type { Operation, SandboxAccount, SandboxStatus, Validation } from './generated/ams.js';
import { header, Listener, missing, parameter, time } from './listener.js';
import type { Handler, Request } from './listener.js';
import { MAX_BODY, run } from './server.js';
import { readSettings } from './settings.js';

const NOT_STATELESS = 'the adapter is stateless, so its tenant must set accountSystem.stateless';

/** Gives a RejectionError the response that the contract has for it. */
class RejectingListener extends Listener {
  override route<Body>(operation: string, route: string, body: string | null, handler: Handler<Body>): void {
    super.route<Body>(operation, route, body, async (request, signal, reply) => {
      try {
        return await handler(request, signal, reply);
      } catch (error) {
        if (!(error instanceof RejectionError)) throw error;
        void reply.code(request.method === 'POST' ? 422 : 404);
        return { code: error.code, message: error.message };
      }
    });
  }
}

function contextOf(request: Request, signal: AbortSignal): Context {
  return {
    transactionId: header(request, 'payhub-transaction-id'),
    rail: header(request, 'payhub-rail'),
    receipt: header(request, 'payhub-receipt'),
    signal,
  };
}

function integer(request: Request, name: string): number {
  const value = Number(parameter(request, name));
  if (!Number.isSafeInteger(value)) throw new HttpError(400, `${name} must be a whole number below 2^53`);
  return value;
}

function addReads(on: Listener, system: AccountSystem): void {
  on.route('health', 'GET /health', null, async () => {
    await system.health();
    return {};
  });
  on.route('lookUpParty', 'GET /parties', null, (request) =>
    system.findParty(parameter(request, 'type'), parameter(request, 'id'), request.query.subId),
  );
  on.route('getAccount', 'GET /accounts/:id', null, ({ params }) => system.account(params.id));
  on.route('getStatement', 'GET /accounts/:id/statement', null, (request) =>
    having(system, 'statement').statement(request.params.id, integer(request, 'after'), integer(request, 'limit')),
  );
  on.route('findOperation', 'GET /operations', null, (request) =>
    having(system, 'findOperation').findOperation(parameter(request, 'reference')),
  );
  on.route('listHolds', 'GET /holds', null, async (request) => {
    if (!system.listHolds) throw new RejectionError('UNSUPPORTED', 'the adapter lists no holds');
    return { holds: await system.listHolds(time(parameter(request, 'before')), integer(request, 'limit')) };
  });
  on.route<Validation>('validate', 'POST /validations', 'Validation', (request, signal) =>
    having(system, 'validate').validate(request.body, contextOf(request, signal)),
  );
}

function addWrite(on: Listener, system: AccountSystem, method: 'hold' | 'post' | 'release', route: string): void {
  on.route<Operation>(method, route, 'Operation', async (request, signal) => {
    if (system.stateless && header(request, 'payhub-at-most-once') !== 'true') {
      console.warn(NOT_STATELESS);
      throw new HttpError(400, NOT_STATELESS);
    }
    if (!/^[0.]*[1-9]/.test(request.body.amount)) throw new HttpError(400, 'the amount must be positive');
    if (method === 'post' && !request.body.direction) missing('direction');
    try {
      return await having(system, method)[method](request.body, contextOf(request, signal));
    } catch (error) {
      // After a 429, payhub would send the write again.
      throw error instanceof BusyError ? new UnknownOutcomeError(error.message) : error;
    }
  });
}

function addSandbox(on: Listener, system: AccountSystem): void {
  on.route<SandboxAccount>('openSandboxAccount', 'PUT /sandbox/accounts/:id', 'SandboxAccount', ({ params, body }) =>
    having(system, 'openSandboxAccount').openSandboxAccount(params.id, body),
  );
  on.route<SandboxStatus>('setSandboxStatus', 'PUT /sandbox/accounts/:id/status', 'SandboxStatus', ({ params, body }) =>
    having(system, 'setSandboxStatus').setSandboxStatus(params.id, body.status),
  );
}

/** Serves an account system with the settings of the environment, until SIGTERM or SIGINT. */
export async function serve(system: AccountSystem): Promise<void> {
  const on = new RejectingListener(readSettings(9100), MAX_BODY, schemas);
  addReads(on, system);
  addWrite(on, system, 'hold', 'POST /holds');
  addWrite(on, system, 'post', 'POST /postings');
  addWrite(on, system, 'release', 'POST /releases');
  if (process.env.SANDBOX === '1') addSandbox(on, system);
  await run(on);
}
