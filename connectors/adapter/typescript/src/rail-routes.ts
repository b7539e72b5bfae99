import { having, UnknownOutcomeError } from './errors.js';
import { schemas } from './generated/rail.js';
import type { Capabilities, File, Kind, Operation, Party, QuoteRequest, Result, Submission } from './generated/rail.js';
import { Hub } from './hub.js';
import { header, Listener, missing, parameter, time, within } from './listener.js';
import type { Request } from './listener.js';
import type { Query, Rail } from './rail-base.js';
import { notSent } from './results.js';
import { MAX_BODY, run } from './server.js';
import { address, readSettings } from './settings.js';
import type { Settings } from './settings.js';

const MAX_WEBHOOK_BODY = 1 << 20;

const SENDERS_AND_QUERIES = [
  ['payout', 'query'],
  ['collect', 'query'],
  ['submit', 'querySubmission'],
] as const;

/** payhub queries all operations of a rail or none, so an adapter that lacks only some queries cannot start. */
function hasQueries(rail: Rail): boolean {
  const hasAny = SENDERS_AND_QUERIES.some(([, query]) => rail[query] !== undefined);
  for (const [sender, query] of SENDERS_AND_QUERIES) {
    if (rail[sender] === undefined || rail[query] !== undefined) continue;
    if (hasAny) throw new Error(`the adapter has a query, so ${sender} needs ${query}`);
    console.warn(`the adapter has ${sender} without ${query}, so an open outcome needs a push or an operator`);
  }
  return hasAny;
}

function capabilities(rail: Rail): Capabilities {
  const has = (method: keyof Rail): boolean => rail[method] !== undefined;
  const hasSubmissions = has('submit') || has('writeFile');
  if (has('writeFile') !== has('readFile')) throw new Error('writeFile and readFile go together');
  const operations: Kind[] = [];
  if (hasSubmissions || has('payout')) operations.push('payout');
  if (has('collect')) operations.push('collect');
  const derived = {
    files: has('writeFile'),
    manual: !has('submit'),
    queryWithMembers: true,
    singlePayouts: has('payout'),
  };
  return {
    operations,
    submissions: hasSubmissions ? { ...rail.submissions, ...derived } : undefined,
    noQuery: !hasQueries(rail),
    partyLookup: has('findParty'),
    chargeQuote: has('quote'),
    balance: has('balance'),
    statement: has('statement'),
    cancel: has('cancel'),
    idempotent: rail.idempotent,
    resendWithinSeconds: rail.resendWithinSeconds,
    issuer: rail.issuer,
    bankCodes: rail.bankCodes,
    requires: rail.requires,
    rules: rail.rules,
  };
}

/** The call of a method, whose author may have left a case without a result. */
type Call = Promise<Result | undefined>;

/** Rejects a state that this kind of request cannot prove. */
async function checked(call: Call, impossible: Result['state']): Promise<Result> {
  const result = await call;
  if (!result?.state) throw new UnknownOutcomeError('the adapter returned no result');
  if (result.state === impossible)
    throw new UnknownOutcomeError(`the state ${impossible} is not valid for this request`);
  return result;
}

function ofSubmission(result: Result): Result {
  // It would pay each member that the adapter has overlooked.
  if (result.state === 'done') {
    throw new UnknownOutcomeError('a submission cannot be done as a whole: return received, and list each paid member');
  }
  return result;
}

async function send(on: Listener, deadline: string | undefined, call: (signal: AbortSignal) => Call): Promise<Result> {
  const left = deadline ? time(deadline).getTime() - Date.now() : Infinity;
  // An earlier copy may have been executed, so it is no rejection.
  if (left <= 0) return notSent('the deadline has passed');
  return within(Math.min(left, on.settings.timeoutMs), (signal) => checked(call(signal), 'none'));
}

function queryOf(request: Request): Query {
  return {
    reference: request.params.id,
    shortReference: header(request, 'payhub-short-reference') ?? missing('Payhub-Short-Reference'),
    kind: (header(request, 'payhub-operation-kind') ?? missing('Payhub-Operation-Kind')) as Kind,
    providerReference: header(request, 'payhub-provider-reference'),
    refunds: header(request, 'payhub-refunds'),
  };
}

function addOperations(on: Listener, rail: Rail): void {
  on.route<Operation>('send', 'PUT /operations/:id', 'Operation', ({ params, body }) =>
    send(on, body.deadline, (signal) => having(rail, body.kind)[body.kind](params.id, body, signal)),
  );
  on.route('query', 'GET /operations/:id', null, (request, signal) =>
    checked(having(rail, 'query').query(queryOf(request), signal), 'notSent'),
  );
  on.route<{ otp?: string }>('authorize', 'POST /operations/:id/otp', null, (request, signal) =>
    checked(
      having(rail, 'authorize').authorize(queryOf(request), request.body.otp ?? missing('otp'), signal),
      'notSent',
    ),
  );
  on.route('cancel', 'POST /operations/:id/cancel', null, async (request, signal) => {
    await having(rail, 'cancel').cancel(queryOf(request), signal);
    return {};
  });
}

function addSubmissions(on: Listener, rail: Rail): void {
  on.route<Submission>('submit', 'PUT /submissions/:id', 'Submission', async (request) => {
    const deadline = header(request, 'payhub-deadline');
    return ofSubmission(
      await send(on, deadline, (signal) => having(rail, 'submit').submit(request.params.id, request.body, signal)),
    );
  });
  on.route<Submission>('querySubmissionWithMembers', 'POST /submissions/:id/query', 'Submission', (request, signal) =>
    checked(having(rail, 'querySubmission').querySubmission(request.params.id, request.body, signal), 'notSent').then(
      ofSubmission,
    ),
  );
  on.route<Submission>('writeFile', 'POST /submissions/:id/file', 'Submission', ({ params, body }) =>
    having(rail, 'writeFile').writeFile(params.id, body),
  );
  on.route<File>('readFile', 'POST /responses', 'File', ({ body }) => having(rail, 'readFile').readFile(body));
}

function addReads(on: Listener, rail: Rail): void {
  const declared = capabilities(rail);
  on.route('capabilities', 'GET /capabilities', null, () => declared);
  on.route('findParty', 'GET /parties', null, (request, signal) => {
    const party = {
      partyIdType: parameter(request, 'type') as Party['partyIdType'],
      partyIdentifier: parameter(request, 'id'),
      partySubIdOrType: request.query.subId,
    };
    return having(rail, 'findParty').findParty(party, request.query.bankCode, signal);
  });
  on.route<QuoteRequest>('quoteCharge', 'POST /quotes', 'QuoteRequest', ({ body }, signal) =>
    having(rail, 'quote').quote(body, signal),
  );
  on.route('balance', 'GET /balance', null, (_request, signal) => having(rail, 'balance').balance(signal));
  on.route('statement', 'GET /statement', null, (request, signal) => {
    const start = time(parameter(request, 'from'));
    const end = time(parameter(request, 'to'));
    return having(rail, 'statement').statement(start, end, request.query.after, signal);
  });
}

function webhooks(rail: Rail, { maxRequests, timeoutMs }: Settings): Listener | undefined {
  const listen = address('WEBHOOK_LISTEN');
  if (!listen) return undefined;
  if (!rail.webhook) throw new Error('WEBHOOK_LISTEN is set, but the adapter has no method webhook');
  const hub = Hub.fromEnvironment();
  const on = new Listener({ listen, maxRequests, timeoutMs }, MAX_WEBHOOK_BODY);
  // A signature is over the bytes that the provider has sent.
  on.app.removeAllContentTypeParsers();
  on.app.addContentTypeParser('*', { parseAs: 'buffer' }, (_request, body, next) => {
    next(null, body);
  });
  for (const method of ['GET', 'POST', 'PUT']) {
    on.route<Buffer | undefined>('webhook', `${method} /*`, null, async ({ url, headers, body = Buffer.alloc(0) }) => {
      const [path = '', ...query] = url.split('?');
      return (await rail.webhook?.({ path, query: query.join('?'), headers, body }, hub)) ?? {};
    });
  }
  return on;
}

/** Serves a rail with the settings of the environment, until SIGTERM or SIGINT. */
export async function serve(rail: Rail): Promise<void> {
  const on = new Listener(readSettings(9200), MAX_BODY, schemas);
  addOperations(on, rail);
  addSubmissions(on, rail);
  addReads(on, rail);
  await run(on, webhooks(rail, on.settings));
}
