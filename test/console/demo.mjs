// payhub dev --demo as a visitor meets it: its five things, the pages for a payment and for webhooks, and its data folder.
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { act, confirm } from './acts.mjs';
import { fits, offences, open, visit } from './browser.mjs';
import { eventually } from './hub.mjs';
import { user } from './login.mjs';

const { PAYHUB_BIN: bin, ...env } = process.env;
const run = promisify(execFile);
const free = ['grpc', 'http', 'management'].flatMap(l => [`--${l}-listen`, '127.0.0.1:0']);

/** Returns a folder that is deleted at the end. */
export function newFolder() {
  const folder = mkdtempSync(join(tmpdir(), 'payhub-demo-'));
  process.on('exit', () => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** Starts a demo whose data is below a folder, and waits until it is filled. */
export async function startDemo(folder) {
  const file = join(folder, 'addresses.json');
  rmSync(file, { force: true });
  const hub = spawn(bin, ['dev', '--demo', '--data', join(folder, 'data'), '--addresses-file', file, ...free], { env });
  let log = '';
  for (const out of [hub.stdout, hub.stderr]) out.on('data', d => { log += d; });
  process.on('exit', () => hub.kill());
  const ended = new Promise(r => hub.on('exit', r));
  await eventually('the demo is filled', () => hub.exitCode !== null || /could not be filled/.test(log) || (/is ready/.test(log) && existsSync(file)));
  assert.match(log, /The demo is ready/);
  const origin = 'http://' + JSON.parse(readFileSync(file, 'utf8')).http;
  const get = async path => (await fetch(origin + path, { headers: { 'Platform-TenantId': 'greenbank' } })).json();
  return { origin, get, stop: () => { hub.kill(); return ended; } };
}

const button = (page, name) => page.getByRole('button', { name, exact: true });
const guide = page => page.getByRole('region', { name: 'Demo' });
const thing = (page, name) => guide(page).getByRole('listitem').filter({ hasText: name });

/** Starts one of the five things from the overview, and waits until the guide shows that the steps have finished it. */
async function finish(page, name, steps) {
  await visit(page, '/');
  await thing(page, name).getByRole('link', { name: 'Start' }).click();
  await steps();
  await visit(page, '/');
  await thing(page, name).getByText('Done', { exact: true }).waitFor();
}

async function approve(page) {
  await guide(page).getByRole('link', { name: 'Continue as the approver' }).click();
  await act(page, 'Approve', 'checked');
}

async function makePayment(page, hub) {
  const result = page.getByRole('region', { name: 'The payment' });
  await page.getByLabel('Amount').fill('25.001');
  await button(page, 'Review').click();
  await page.getByRole('alert').getByText('amount').waitFor();
  await page.getByLabel('Amount').fill('25.00');
  await page.getByLabel('Description').fill("Ben's $HOME");
  await fits(page, 'pay');
  await button(page, 'Review').click();
  await button(page, 'Cancel').click();
  await button(page, 'Change it').click();
  await button(page, 'Review').click();
  await result.getByText('Ben Blue').waitFor();
  await result.getByText('0.25 USD, paid by the payer').waitFor();
  await fits(page, 'pay-review');
  const available = async () => (await hub.get('/api/v1/ledgers/greenbank/accounts')).items.find(a => a.account === 'green-1').balance;
  assert.equal(await available(), '1000.00');
  const curl = await page.locator('pre').first().innerText();
  await button(page, 'Pay 25.25 USD').click();
  await result.getByText('Paid', { exact: true }).waitFor();
  const repeated = JSON.parse((await run('sh', ['-c', curl], { env: { PATH: env.PATH } })).stdout);
  assert.deepEqual([repeated.state, repeated.description, await available()], ['COMMITTED', "Ben's $HOME", '974.75']);
}

async function resendDelivery(page) {
  await visit(page, '/webhooks');
  await page.getByRole('table', { name: 'Endpoints' }).getByRole('row', { name: /demo\/shop greenbank.*Active/ }).waitFor();
  const row = page.getByRole('table', { name: 'Deliveries' }).getByRole('row', { name: /payment\.committed 25\.00 USD/ });
  await row.getByText(/HTTP \d+/).first().waitFor(); // The demo's receiver rejects some requests.
  const responses = await row.getByRole('listitem').count();
  const [resent] = await Promise.all([page.waitForResponse('**/resend'), button(row, 'Send again').click()]);
  assert.equal(resent.status(), 200);
  await row.getByRole('listitem').nth(responses).getByText(/HTTP \d+/).waitFor();
  await fits(page, 'webhooks');
  assert.deepEqual(await offences(page), []);
}

export function demo() {
  test('a visitor finishes the demo’s five things, and a second start doubles nothing', async t => {
    const folder = newFolder();
    let hub = await startDemo(folder);
    t.after(() => hub.stop());
    const { page, done } = await open('/', { origin: hub.origin, allow: /400/ });
    await thing(page, 'Book a break').waitFor();
    const work = page.getByRole('region', { name: 'Needs attention' }).getByRole('listitem');
    await work.filter({ hasText: /75\.25 USD has arrived.*From Lerato Molefe.*gren-4/s }).waitFor();
    await work.filter({ hasText: /kilima-bank has not confirmed the payout of 240\.00 USD.*Rift Haulage.*the bank reports 204\.00 USD/s }).waitFor();
    await work.filter({ hasText: /operator asks for an approval.*acacia-wages\.csv/s }).waitFor();
    assert.equal(await work.filter({ hasText: '2,074.25 USD' }).count(), 1);
    await page.getByRole('group', { name: 'Float' }).getByText('38,759.00 USD').waitFor();
    await page.getByRole('img', { name: /paid/i }).locator('rect:not([height="0"])').nth(2).waitFor({ state: 'attached' });
    await fits(page, 'demo');

    await finish(page, 'Make a payment', () => makePayment(page, hub));
    await resendDelivery(page);
    await finish(page, 'Approve the payroll', async () => {
      await page.getByRole('row', { name: 'Sipho' }).getByText('No account has this number').waitFor();
      await page.getByText(/Acacia Tea Estate is debited at most 2,076\.75 USD, of which 2\.50 USD is fees/).waitFor();
      await act(page, 'Approve', 'the wrong number will fail');
      await page.getByText('1,688.75 of 2,074.25 USD').waitFor();
    });
    await work.filter({ hasText: /385\.50 USD is not paid.*Sipho Dlamini.*No account has this number/s }).getByRole('link', { name: 'Correct and retry' }).waitFor();
    await finish(page, 'Correct a deposit', async () => {
      await button(page, 'Correct').click();
      await page.getByRole('dialog').getByRole('textbox', { name: 'Account' }).fill('green-2');
      await page.locator('dialog button[type=submit]:enabled').waitFor();
      await confirm(page, 'it is Amina’s', 'Pending approval');
      await page.keyboard.press('Escape');
      await fits(page, 'demo-deposit');
      await approve(page);
    });
    await finish(page, 'Decide a payout in doubt', async () => {
      await button(page, 'Decide').click();
      await page.getByLabel('Succeeded').check();
      await page.getByRole('dialog').getByText('the bank reports 204.00 USD”').waitFor();
      await page.getByRole('dialog').getByRole('row', { name: /Acacia Tea Estate.*240\.00 USD/ }).waitFor();
      await fits(page, 'demo-decide');
      await confirm(page, 'the bank confirms it');
      await page.keyboard.press('Escape');
      await page.getByText('240.00 USD was paid out through kilima-bank').waitFor();
      await page.getByRole('region', { name: 'Timeline' }).getByText('Payout at kilima-bank: recorded as succeeded').waitFor();
      await fits(page, 'demo-decided');
      await visit(page, '/accounts/greenbank/green-5');
      await page.getByRole('table', { name: 'History' }).getByRole('row').nth(1).getByRole('link', { name: 'To Rift Haulage' }).waitFor();
      await fits(page, 'demo-account');
      await page.getByLabel(/^Before/).fill('2020-01-01');
      await page.getByText('in that period').waitFor();
    });
    await finish(page, 'Book a break', async () => {
      await button(page, 'Book').click();
      await act(page, 'Charge or tax', 'the monthly charge', 'Pending approval');
      await approve(page);
    });
    await guide(page).getByText('5 of 5 done').waitFor();
    await guide(page).getByText('What to do next').waitFor();
    await fits(page, 'demo-done');
    await done();

    const signedIn = await open('/pay', { origin: hub.origin, route: c => c.route('**/v2/authentication/me', r => r.fulfill({ json: user })) });
    await signedIn.page.getByText('Authorization: Bearer').waitFor();
    assert.equal(await guide(signedIn.page).count(), 0);
    await signedIn.done();

    const state = async () => ({
      work: (await hub.get('/sim/demo')).work,
      actions: (await hub.get('/api/v1/actions?limit=100')).items.length,
      webhooks: (await hub.get('/v1/webhooks')).items.length,
      estate: (await hub.get('/api/v1/ledgers/greenbank/accounts')).items.find(a => a.account === 'green-5').balance, // the trickle does not use it
    });
    const before = await state();
    await hub.stop();
    hub = await startDemo(folder);
    assert.deepEqual(await state(), before);
    const document = 'tenants: [{id: greenbank}]';
    const applied = await fetch(hub.origin + '/api/v1/settings', { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify({ document, reason: 'a test' }) });
    assert.match(await applied.text(), /tenants are fixed/);
  });

  test('the demo rejects another hub’s folder and any setting of its own, and another hub rejects the demo’s folder', async () => {
    const folder = newFolder(), [other, own, unused] = ['other', 'own', 'unused'].map(name => join(folder, name));
    for (const [data, file] of [[other, 'hub.key'], [own, 'demo.json']]) {
      mkdirSync(data);
      writeFileSync(join(data, file), 'null');
    }
    const rejects = (args, stderr, more = {}) => assert.rejects(run(bin, ['dev', ...free, ...args], { env: { ...env, ...more }, timeout: 60_000 }), { stderr });
    await rejects(['--demo', '--data', other], /is not that of a demo/);
    await rejects(['--demo', '--data', unused, '--hub.tenants', '[redbank]'], /hub\.tenants is set \(flag/);
    await rejects(['--demo', '--data', unused], /hub\.tenants is set \(environment/, { PAYHUB_HUB_TENANTS: '[redbank]' });
    await rejects(['--demo', '--data', unused, '--config', join(folder, 'payhub.yaml')], /no configuration file/);
    await rejects(['--data', own], /is that of a demo/);
    assert.deepEqual([readdirSync(other), existsSync(unused)], [['hub.key'], false]);
  });
}
