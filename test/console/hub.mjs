// A payhub dev of its own for the whole test, with a login and on PostgreSQL, and what users do to it: calls and commands.
import { execFile, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text as bodyOf } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { hubsWithLogin, loginFlags, token } from './identity.mjs';
import { newDatabase } from './postgres.mjs';

const { PAYHUB_BIN: bin, ...env } = process.env; // payhub refuses variables that it does not know
const work = mkdtempSync(join(tmpdir(), 'payhub-console-'));
const file = join(work, 'addresses.json');

/** Waits until f gives something, for a machine that is busy. */
export async function eventually(what, f, seconds = 120) {
  const end = Date.now() + seconds * 1000;
  for (let last; ;) {
    try {
      const found = await f();
      if (found) return found;
    } catch (e) { last = e; }
    if (Date.now() > end) throw new Error(`not within ${seconds} s: ${what}${last ? ': ' + last.message : ''}`);
    await new Promise(r => setTimeout(r, 100));
  }
}

// bluebank's rail accepts every payout, and never finishes one.
const slowRail = createServer((r, w) => w.end(r.url === '/capabilities' ? '{"operations":["payout"],"idempotent":true}' : '{"state":"pending"}'));
await new Promise(listening => slowRail.listen(0, '127.0.0.1', listening).unref());
// kenbank's rail pays at once. It takes whole shillings to Kenyan numbers, and does not know the wallet that ends in 999.
const rules = { payout: { parties: [{ partyIdType: 'MSISDN', pattern: '[+]?254[0-9]{9}', hint: 'a Kenyan number' }], amounts: [{ currency: 'KES', unit: '1' }] } };
const wallets = createServer(async (r, w) => {
  if (r.url === '/capabilities') return w.end(JSON.stringify({ operations: ['payout'], idempotent: true, rules }));
  const unknown = /"254[0-9]{6}999"/.test(await bodyOf(r));
  w.end(JSON.stringify(unknown ? { state: 'rejected', code: 'PARTY_NOT_FOUND' } : { state: 'done', providerReference: randomUUID() }));
});
await new Promise(listening => wallets.listen(0, '127.0.0.1', listening).unref());
const rails = `[{id: slow, kind: http, url: "http://127.0.0.1:${slowRail.address().port}"}]`;

// Importing this module as hub.mjs?fourEyes=…&rails=… starts a further hub. The rails, in JSON, are greenbank's, and greenbank has its other settings.
// login=none starts one without a login, and login=keys adds --keys to that.
const options = new URL(import.meta.url).searchParams;
// A hub with a login gives its simulated rail no key of its own accord.
const greenRails = [...JSON.parse(options.get('rails') ?? '[]'), { id: 'simrail', kind: 'simulated', incomingKeys: ['dev'] }];
// redbank pays by stuck.bpmn, whose worker is this test, and goldbank by a flow without legs; a refund needs a second person.
const tenants = `[{id: greenbank, rails: ${JSON.stringify(greenRails)}, ${options.get('greenbank') ?? ''}}, `
  + `{id: bluebank, rails: ${rails}}, `
  + '{id: redbank, flows: {payment-transfer: stuck-transfer}, defaultPayee: bluebank, reconciliation: {maxExplained: {charge: {USD: "50.00"}}}}, '
  + `{id: kenbank, country: KE, rails: [{id: wallets, kind: http, url: "http://127.0.0.1:${wallets.address().port}"}]}, `
  + '{id: goldbank, flows: {payment-transfer: local-transfer}}]';
const fourEyes = options.get('fourEyes') ?? '[refund]';
let log = '';
const free = ['grpc', 'http', 'management'].flatMap(l => [`--${l}-listen`, '127.0.0.1:0']);
const login = options.get('login') ?? env.CONSOLE_LOGIN ?? 'oidc';
const security = { oidc: loginFlags, keys: ['--keys'], none: [] }[login];
const store = ['--operations.store', await eventually('PostgreSQL is ready', newDatabase)];
const hub = spawn(bin, ['dev', '--temporary', '--addresses-file', file, ...free, ...security, ...store, '--hub.tenants', tenants, '--operations.fourEyes', fourEyes], { env, stdio: ['ignore', 'pipe', 'pipe'] });
for (const out of [hub.stdout, hub.stderr]) out.on('data', d => { log = (log + d).slice(-20_000); });
process.on('exit', () => hub.kill()); // also when the test itself breaks
const ended = new Promise(r => hub.on('exit', r));
await eventually('payhub dev is ready', () => {
  if (hub.exitCode !== null) { console.error(log); process.exit(1); }
  return existsSync(file) && readFileSync(file, 'utf8').trim();
});
const addresses = JSON.parse(readFileSync(file, 'utf8'));

export const origin = `http://${addresses.http}`;

/** The key that --keys prints. */
export const sandboxKey = () => /phk_\w{35}/.exec(log)?.[0];

const tokenOf = user => (login === 'oidc' ? token(user) : '');

/** Runs a command of payhub against the hub and gives its JSON. Its user is that of --by, or dev, or a program for the engine's commands. */
export async function payhub(...args) {
  const by = args.indexOf('--by');
  const user = ['deploy', 'job'].includes(args[0]) ? 'robot' : by < 0 ? 'dev' : args[by + 1];
  const { stdout } = await promisify(execFile)(bin, [...args, '-o', 'json'], {
    env: { ...env, PAYHUB_ADDRESS: addresses.grpc, PAYHUB_HTTP_ADDRESS: addresses.http, PAYHUB_TOKEN: tokenOf(user) },
  });
  return stdout.trim() ? JSON.parse(stdout) : undefined;
}

/** Sends a request. Its user is that of X-Operator, or dev, or a program for the routes of programs. */
export function send(path, { headers = {}, ...request } = {}) {
  const bearer = tokenOf(headers['X-Operator'] ?? (/^\/(api|sim)\/|\/search$/.test(path) ? 'dev' : 'robot'));
  return fetch(origin + path, { ...request, headers: { ...(bearer && { Authorization: 'Bearer ' + bearer }), ...headers } });
}

export async function call(method, path, body, headers = {}) {
  const r = await send(path, { method, headers: { 'Content-Type': 'application/json', ...headers }, body: body && JSON.stringify(body) });
  const text = await r.text();
  if (r.status === 429) return new Promise(later => setTimeout(later, 200)).then(() => call(method, path, body, headers)); // load is shed while an fsync is slow
  if (!r.ok) throw new Error(`${method} ${path}: ${r.status} ${text}`);
  return text ? JSON.parse(text) : undefined;
}

const ownFlows = ['stuck.bpmn', '../../internal/testkit/phee/retiredflows/models/local-transfer.bpmn'];
await payhub('deploy', ...ownFlows.map(file => new URL(file, import.meta.url).pathname));

if (login === 'oidc') {
  const { items } = await call('GET', '/api/v1/restrictions');
  hubsWithLogin.set(origin, items.map(({ route }) => new RegExp(`^${route.replace(/\{\w+\}/g, '[^/]+')}$`)));
}

const party = id => ({ partyIdInfo: { partyIdType: 'MSISDN', partyIdentifier: id } });

/** Makes a payment and gives its id; the lists know it when this returns. */
export async function pay({ tenant = 'greenbank', payer = '27710101999', payee = '27713803912', amount = '10.50', reference = randomUUID(), note, headers = {} } = {}) {
  const { transactionId } = await call('POST', '/channel/transfer', { payer: party(payer), payee: party(payee), note, amount: { amount, currency: 'USD' }, clientRefId: reference },
    { 'Platform-TenantId': tenant, 'X-PayeeDFSP-ID': 'bluebank', 'X-CorrelationID': randomUUID(), ...headers });
  await eventually('the payment is listed', () => call('GET', `/api/v1/transfers/${transactionId}`));
  return transactionId;
}

/** Makes a payment, and returns its details once it is COMMITTED. */
export async function paid(options) {
  const id = await pay(options);
  return eventually('it is paid', async () => {
    const payment = await call('GET', `/api/v1/transfers/${id}`);
    return payment.state === 'COMMITTED' && payment;
  });
}

/** Has bluebank's customer ask greenbank's for money, and gives the request's id; the lists know it when this returns. */
export async function request(amount) {
  const payer = party('27710101999');
  payer.partyIdInfo.fspId = 'greenbank';
  const { transactionId } = await call('POST', '/channel/transactionRequest', { payer, payee: party('27713803912'), amount: { amount, currency: 'USD' } },
    { 'Platform-TenantId': 'bluebank', 'X-CorrelationID': randomUUID() });
  await eventually('the request waits for the payer', async () => (await call('GET', `/api/v1/transfers/${transactionId}`)).state === 'PENDING');
  return transactionId;
}

/** Makes a payment whose posting failed for good. */
export async function stuck(message, amount) {
  const id = await pay({ tenant: 'redbank', amount });
  const { processInstanceKey } = await call('GET', `/api/v1/transfers/${id}`);
  const job = await eventually('the job is there', async () => (await call('GET', `/api/v1/jobs?processInstanceKey=${processInstanceKey}`)).items[0]);
  await payhub('job', 'activate', 'test.post', '--wait', '25s', '--max', '100', '--lease', '1m');
  await payhub('job', 'fail', job.jobKey, '--message', message);
  await eventually('the incident is listed', async () => (await call('GET', `/api/v1/transfers/${id}`)).incidents.length);
  return { id, instance: processInstanceKey, job: job.jobKey };
}

export async function stop() {
  hub.kill('SIGTERM');
  await ended;
  rmSync(work, { recursive: true, force: true });
}

/** Does the work of a stuck payment, once it was retried. */
export async function post(job) {
  await eventually('the job can be taken again', async () => (await payhub('job', 'activate', 'test.post', '--wait', '5s', '--max', '100', '--lease', '1m')) && payhub('job', 'complete', job).then(() => true));
}

/** Has the hub receive a message that nobody waits for, and gives its key. */
export async function orphan(name = 'transfer-fulfilled', text = 'nobody', more = {}) {
  const id = randomUUID();
  await call('POST', '/inbox/v1/messages', {
    tenant: 'greenbank', channel: 'gsma', source: text, name, key: id, id, variables: {}, patienceSeconds: 0,
    raw: { method: 'POST', path: '/callback', headers: {}, body: text, receivedAt: new Date().toISOString() }, facts: { amount: { amount: '10.50', currency: 'USD' }, payer: '27710101999' }, ...more,
  });
  const found = await eventually('the message is in the exception queue', async () => (await call('GET', '/api/v1/inbox?open=true')).items.find(m => m.source === text && m.name === name));
  return found.key;
}

let goldAccount;
async function openGoldAccount() {
  const account = (...args) => payhub('account', ...args, '--tenant', 'goldbank', '--currency', 'USD', '--reason', 'gold account', '--http-address', addresses.http);
  await account('open', 'gold-1', '--holder', 'Gita Gold', '--alias', 'MSISDN:27710101999');
  await account('fund', 'gold-1', '--amount', '100.00', '--reference', 'opening');
  await approve('gold account');
}

/** Makes a payment of a released flow that is given up, and has the scheme say that it was paid. Gives both ids. */
export async function late(scheme) {
  await (goldAccount ??= openGoldAccount());
  const id = await pay({ tenant: 'goldbank', payee: '27719999999' });
  await eventually('it is given up', async () => (await call('GET', `/api/v1/transfers/${id}`)).state === 'ABORTED');
  const key = await orphan('mojaloop.transfers', scheme, { tenant: 'goldbank', channel: 'mojaloop', facts: { state: 'COMMITTED' }, aliases: [{ api: 'transfer', key: id }] });
  return { id, key };
}

// The list lags behind the engine, so it may still show an approved action as waiting.
const approved = new Set();

/** Approves the pending action that has a reason, as a second operator. */
export async function approve(reason) {
  const pending = await eventually('the action is pending', async () =>
    (await call('GET', '/api/v1/actions?state=WAITING')).items.find(a => a.action.reason === reason && !approved.has(a.action.id)));
  approved.add(pending.action.id);
  await call('POST', `/api/v1/actions/${pending.action.id}/approve`, { reason: 'checked' }, { 'X-Operator': 'grace' });
}
