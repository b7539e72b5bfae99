// The list of work: an item of each kind is closed from it. Also corrections, which a payment's page offers.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { after, before, describe, test } from 'node:test';
import { fits, open, visit } from './browser.mjs';
import { reconcile } from './finance.mjs';
import { jargon } from './words.mjs';

let hub, maker, checker, ada, grace;
const today = () => new Date().toISOString().slice(0, 10);

/** Returns the settings of a rail whose adapter gives every operation the same response. */
async function rail(id, capabilities, status, response) {
  const adapter = createServer((r, w) => {
    if (r.url === '/capabilities') return w.end(JSON.stringify({ operations: ['payout'], ...capabilities }));
    w.writeHead(status).end(JSON.stringify(response));
  });
  await new Promise(listening => adapter.listen(0, '127.0.0.1', listening).unref());
  return { id, kind: 'http', url: `http://127.0.0.1:${adapter.address().port}` };
}

async function start() {
  const rails = JSON.stringify([
    await rail('odd', { idempotent: true }, 200, { state: 'mismatch' }),
    await rail('bulk', { submissions: { maxSize: 1 } }, 200, { state: 'mismatch' }),
    await rail('down', { idempotent: true }, 503, {}),
    { id: 'portal', kind: 'iso20022', portal: true, account: { name: 'Green Bank', iban: 'NL41MOCK0000000001', currency: 'USD' } },
  ]);
  hub = await import('./hub.mjs?' + new URLSearchParams({ fourEyes: '[accept-statement, assign]', rails }));
  [maker, checker] = await Promise.all(['ada', 'grace'].map(name => open('/', { name, origin: hub.origin })));
  [ada, grace] = [maker.page, checker.page];
}

const items = page => page.getByRole('region', { name: 'Needs attention' }).getByRole('listitem');

/** Opens the list of a kind, and returns the item that has a text. */
async function find(page, kind, text) {
  await hub.eventually(`there are ${kind}`, async () => (await hub.call('GET', `/api/v1/work/items?kind=${kind}`)).items.length);
  await visit(page, '/nowhere'); // so that no item of the last filter is still shown
  await visit(page, `/?kind=${kind}`);
  const item = items(page).filter({ hasText: text });
  await item.waitFor();
  await picture(item, `item ${++found} ${kind}`);
  return item;
}

/** Presses a button, which may be behind the menu of an item. */
async function choose(scope, name) {
  const button = scope.getByRole('button', { name, exact: true }), menu = scope.getByRole('button', { name: /^(Other actions|Choose an action)$/, expanded: false });
  await button.or(menu).first().waitFor();
  if (!await button.count()) await menu.click();
  await button.click();
}

/** With CONSOLE_PICTURES=FOLDER, saves an item or a dialog. */
async function picture(element, name) {
  const folder = process.env.CONSOLE_PICTURES;
  if (folder) await element.screenshot({ path: `${folder}/${name.replace(/\W+/g, '-')}.png` });
}
let found = 0;

/** Presses a button, and submits its dialog once that shows an effect. Returns whether the action waits for an approver. */
async function press(scope, page, name, { fields = {}, effect = /\w/ } = {}) {
  await choose(scope, name);
  const dialog = page.getByRole('dialog');
  for (const [label, value] of Object.entries({ ...fields, Reason: name })) await dialog.getByRole('textbox', { name: label }).first().fill(value);
  await dialog.locator('.effect .pulse').waitFor({ state: 'detached' });
  await dialog.locator('.effect').getByText(effect).first().waitFor();
  await picture(dialog, `item ${found} dialog ${name}`);
  await dialog.locator('button[type=submit]').click();
  const result = await dialog.getByRole('status').innerText();
  assert.doesNotMatch(result, /Failed/);
  await dialog.getByRole('status').getByRole('button', { name: 'Close' }).click();
  return result.includes('Pending approval');
}

/** Has ada take an offer, and grace approve it if need be. Then the item must go. */
async function close(kind, text, offer, options) {
  const item = await find(ada, kind, text);
  if (await press(item, ada, offer, options)) await hub.approve(offer);
  await item.waitFor({ state: 'detached' });
}

/** The same for a request that starts no action, and so has no reason. */
async function closeAtOnce(item, offer) {
  await choose(item, offer);
  assert.equal(await ada.getByRole('dialog').getByRole('textbox').count(), 0);
  await picture(ada.getByRole('dialog'), `item ${found} dialog ${offer}`);
  await ada.getByRole('dialog').getByRole('button', { name: offer }).click();
  await item.waitFor({ state: 'detached' });
}

const payOut = (on, amount) => hub.pay({ amount, payee: '254700000111', headers: { 'X-PayeeDFSP-ID': on } });
const act = (path, body = {}) => hub.call('POST', '/api/v1' + path, { reason: 'prepared', ...body }, { 'X-Operator': 'ada' });
const balance = async account => (await hub.call('GET', '/api/v1/ledgers/greenbank/accounts')).items.find(a => a.account === account).balance;

async function receive(account, amount) {
  const { transactionId } = await hub.call('POST', '/rails/incoming/greenbank/simrail', {
    providerReference: 'IN' + amount, account, amount: { amount, currency: 'USD' }, payer: { partyIdType: 'MSISDN', partyIdentifier: '254708374149' },
  }, { Authorization: 'Bearer dev' });
  await hub.eventually('it is credited', async () => (await hub.call('GET', `/api/v1/transfers/${transactionId}`)).state === 'COMMITTED');
  return transactionId;
}

async function openAccount(account, displayName) {
  await act('/ledgers/greenbank/accounts', { account, displayName, currency: 'USD', aliases: [{ partyIdType: 'ACCOUNT_ID', partyIdentifier: account }] });
}

/** Has a deposit reversed when its account is blocked, and returns the deposit's id. */
async function owe(account, amount) {
  await openAccount(account, 'Dan Debtor');
  const id = await receive(account, amount);
  await act(`/ledgers/greenbank/accounts/${account}/block`);
  await act(`/transfers/${id}/return`, { returnId: 'BACK' + amount });
  await hub.approve('prepared');
  return id;
}

function closing() {
  test('doubts', async () => {
    const id = await payOut('odd', '1.01');
    await close('doubts', '1.01 USD', 'Record failure');
    assert.equal((await hub.call('GET', `/api/v1/transfers/${id}`)).state, 'ABORTED');
  });

  test('exceptions', async () => {
    await hub.orphan();
    await close('exceptions', 'matches no payment.', 'Dismiss', { effect: 'leaves the exception queue' });
  });

  test('incidents', async () => {
    await hub.stuck('the ledger is away');
    await close('incidents', 'the ledger is away', 'Retry');
  });

  test('tasks', async () => {
    await hub.payhub('deploy', new URL('review.bpmn', import.meta.url).pathname);
    await hub.call('POST', '/v2/process-instances', { processDefinitionId: 'review' });
    await closeAtOnce(await find(ada, 'tasks', 'The task “Check”'), 'Complete');
  });

  test('suspense and approvals', async () => {
    await receive('gren-shop', '2.02');
    const item = await find(ada, 'suspense', '2.02 USD');
    await fits(ada, 'work');
    assert.ok(await press(item, ada, 'Assign to an account', { fields: { Account: 'green-shop' }, effect: 'Green Shop' }));
    const own = await find(ada, 'approvals', 'Assignment from suspense');
    assert.deepEqual(await own.getByRole('button').allInnerTexts(), ['Reject']);
    const approval = await find(grace, 'approvals', 'Assignment from suspense');
    await press(approval, grace, 'Approve');
    await own.waitFor({ state: 'detached' });
    await hub.eventually('it is assigned', async () => await balance('green-shop') === '2.02');
  });

  test('batches', async () => {
    const file = 'request_id,payer_identifier_type,payer_identifier,payee_identifier_type,payee_identifier,payee_dfsp_id,amount,currency\n'
      + '1,msisdn,27710101999,msisdn,27713803912,bluebank,3.03,USD';
    await hub.call('POST', '/api/v1/batches', { tenantId: 'greenbank', fileName: 'tips.csv', content: btoa(file) });
    await closeAtOnce(await find(ada, 'batches', '3.03 USD'), 'Discard');
  });

  test('failedRows', async () => {
    const party = id => ({ type: 'MSISDN', id, institution: 'greenbank' });
    const payments = [{ from: party('27710101999'), to: party('27719999999'), amount: '3.04', currency: 'USD' }];
    await hub.call('POST', '/v1/batches', { payments }, { 'Platform-TenantId': 'greenbank', 'Idempotency-Key': 'wages' });
    await closeAtOnce(await find(ada, 'failedRows', /3\.04 USD is not paid.*No account has this number/s), 'Leave unpaid');
  });

  test('statements and breaks', async () => {
    const asAda = { call: (method, path, body) => hub.call(method, path, body, { 'X-Operator': 'ada' }) }; // only its uploader can accept it
    await reconcile('bluebank', today(), 'Reference,Description,Debit,Credit,Currency\nX1,Payout,7.07,,USD\n', 'statement.csv', asAda);
    const statement = await find(ada, 'statements', 'bluebank');
    assert.ok(await press(statement, ada, 'Request approval'));
    // The approver of a statement must compare its checksum, which only the action's page has.
    await (await find(grace, 'approvals', 'Acceptance of a statement')).getByRole('link', { name: 'Approve…' }).click();
    await grace.getByText(/^sha256:/).waitFor();
    await press(grace, grace, 'Approve');
    await statement.waitFor({ state: 'detached' });
    await close('breaks', '7.07 USD', 'Write off');
  });

  test('submissions', async () => {
    await payOut('bulk', '4.04');
    await close('submissions', '4.04 USD', 'Record all as failed');
  });

  test('files', async () => {
    const file = 'request_id,payer_identifier_type,payer_identifier,payee_identifier_type,payee_identifier,payee_name,payee_dfsp_id,amount,currency\n'
      + '1,msisdn,27710101999,iban,NL30MOCK0000000005,Ada Obi,portal,5.05,USD';
    await hub.call('POST', '/api/v1/batches', { tenantId: 'greenbank', fileName: 'wages.csv', content: btoa(file) });
    await close('batches', '5.05 USD', 'Pay all rows');
    const id = await hub.eventually('the file waits', async () => (await hub.call('GET', '/api/v1/work/items?kind=files')).items[0]?.about.submissionId);
    const [saved] = await Promise.all([ada.waitForEvent('download'), find(ada, 'files', '5.05 USD').then(item => closeAtOnce(item, 'Download'))]);
    assert.match(await readFile(await saved.path(), 'utf8'), /NL30MOCK0000000005/);
    await visit(ada, `/submissions/greenbank/portal/${id}`);
    await ada.getByText(saved.suggestedFilename(), { exact: true }).waitFor();
    await ada.getByText(createHash('sha256').update(await readFile(await saved.path())).digest('hex')).waitFor();
    await fits(ada, 'submission');
  });

  test('receivables', async () => {
    const deposit = await owe('dan-1', '6.06');
    await find(ada, 'receivables', '6.06 USD');
    await visit(ada, `/payments/${deposit}`);
    const owed = ada.getByRole('listitem').filter({ hasText: 'dan-1 owes 6.06 USD' });
    assert.ok(await press(owed, ada, 'Write off', { fields: { Amount: '0.06' }, effect: '0.06 USD of the receivable' }));
    await hub.approve('Write off');
    await ada.getByText('dan-1 owes 6.00 USD').waitFor();
    await ada.getByRole('link', { name: 'Write-off, 0.06 USD' }).click();
    assert.ok(await press(ada, ada, 'Undo', { effect: '0.06 USD' }));
    await close('approvals', 'Correction', 'Reject');
    await close('receivables', '6.00 USD', 'Debit an account', { fields: { Account: 'green-1' }, effect: /green-1.*before.*after/ });
  });

  test('railsPaused', async () => {
    await act('/rails/greenbank/odd/pause');
    await close('railsPaused', 'the rail odd', 'Resume the rail');
  });

  test('placesDown, by a pause', async () => {
    for (const amount of ['0.11', '0.12', '0.13']) await payOut('down', amount);
    await press(await find(ada, 'placesDown', 'greenbank/down'), ada, 'Pause the rail');
    await find(ada, 'railsPaused', 'the rail down');
  });
}

function correcting() {
  test('a payment is corrected, and the correction is undone, each with an approver', async () => {
    await Promise.all([openAccount('wrong-1', 'Wendy Wrong'), openAccount('right-1', 'Rita Right')]);
    await visit(ada, `/payments/${await receive('wrong-1', '8.00')}`);
    const money = ada.getByRole('region', { name: 'Where the money is now' });
    await money.getByText('wrong-1 has 8.00 USD').waitFor();
    const effect = /Wendy Wrong \(available: 8\.00 before, 3\.00 after\).*Rita Right \(available: 0\.00 before, 5\.00 after\)/;
    assert.ok(await press(money, ada, 'Correct', { fields: { Account: 'right-1', Amount: '5.00' }, effect }));

    await (await find(grace, 'approvals', 'Correction')).getByRole('link').click();
    await grace.getByRole('row', { name: 'Wendy Wrong wrong-1 · greenbank Rita Right right-1 · greenbank 5.00 USD' }).waitFor();
    assert.equal(await grace.getByText('typedEffect').count(), 0);
    await grace.getByText('The balances are those at the time of the request.').waitFor();
    await fits(grace, 'correction');
    await press(grace, grace, 'Approve');
    await money.getByText('right-1 has 5.00 USD').waitFor();
    await money.getByText('wrong-1 has 3.00 USD').waitFor();
    await fits(ada, 'corrected');
    assert.deepEqual(await jargon(ada), []);

    await money.getByRole('link', { name: 'Correction, 5.00 USD' }).click();
    assert.ok(await press(money, ada, 'Undo', { effect: /right-1.*5\.00 before, 0\.00 after/ }));
    await press(await find(grace, 'approvals', 'Correction'), grace, 'Approve');
    await money.getByText('No account here has').waitFor();
    assert.equal(await money.getByRole('button', { name: 'Undo' }).count(), 0);
    await ada.locator('dt:text-is("Original payment") + dd').getByRole('link').click();
    await money.getByText('wrong-1 has 8.00 USD').waitFor();
    assert.deepEqual([await balance('wrong-1'), await balance('right-1')], ['8.00', '0.00']);
  });

  test('a debit by hand is rejected for an account that payhub can debit', async () => {
    await openAccount('plain-1', 'Paul Plain');
    const s = await open(`/payments/${await receive('plain-1', '9.00')}`, { name: 'ada', origin: hub.origin, allow: /409/ });
    await s.page.getByRole('button', { name: 'Correct' }).click();
    const dialog = s.page.getByRole('dialog');
    await dialog.getByRole('textbox', { name: 'Account' }).fill('green-1');
    await dialog.getByLabel('Staff have posted the debit').check();
    await dialog.getByText('payhub can debit this account itself.').waitFor();
    assert.match(await dialog.locator('.command code').textContent(), /--account green-1 --by-hand /);
    await s.done();
  });
}

export function work() {
  describe('the list of work', () => {
    before(start);
    after(async () => {
      await Promise.all([maker.context.close(), checker.context.close()]);
      await hub.stop();
      assert.deepEqual([...maker.bad, ...checker.bad], []);
    });
    correcting();
    closing();

    test('it has pages, filters by tenant, and speaks French', async () => {
      const oldest = await hub.orphan('unknown', 'the first', { tenant: 'kenbank' });
      await Promise.all(Array.from({ length: 21 }, (_, i) => hub.orphan('unknown', `sender ${i}`, { tenant: i ? 'kenbank' : 'redbank' })));
      await visit(ada, '/?tenant=kenbank');
      await ada.getByLabel('Kind of work').selectOption('exceptions');
      await hub.eventually('a page is full', async () => await items(ada).filter({ hasText: 'matches no payment' }).count() === 20);
      assert.equal(await items(ada).first().getByRole('link').getAttribute('href'), `/console/inbox/${encodeURIComponent(oldest)}`);
      await ada.getByRole('button', { name: 'Next page' }).click();
      await hub.eventually('the rest is shown', async () => await items(ada).count() === 1);
      await ada.getByLabel('Tenant').selectOption('redbank');
      await items(ada).getByText('redbank').waitFor();
      assert.equal(new URL(ada.url()).search, '?tenant=redbank&kind=exceptions');
      await ada.evaluate(() => localStorage.setItem('payhub.language', 'fr'));
      await ada.reload();
      await ada.getByRole('button', { name: 'Choisir une action' }).click();
      await ada.getByRole('listitem').filter({ hasText: 'ne correspond à aucun paiement' }).getByRole('button', { name: 'Classer sans suite' }).waitFor();
    });
  });

  test('the list shows unknown kinds and what it could not read or check, and sends a file', async () => {
    const offer = { id: 'upload-response', kind: 'upload-response', label: 'Send the reply', path: '/api/v1/replies', body: {}, inputs: ['name', 'content'], needsReason: true };
    const item = {
      id: 'parcels:1', kind: 'parcels', summary: 'A parcel waits.', amounts: [], about: {}, offers: [offer],
      unchecked: [{ id: 'open', label: 'Open it', error: 'no response' }],
    };
    let json = { items: [item], unreadable: ['batches'] };
    const s = await open('/', {
      route: async c => {
        await c.route('**/api/v1/work/items*', r => r.fulfill({ json }));
        await c.route('**/api/v1/replies*', r => r.fulfill({ json: { effect: `it reads ${r.request().postData()}` } }));
      },
    });
    for (const text of ['A parcel waits.', 'parcels', '“Open it” could not be checked: no response']) await items(s.page).getByText(text).waitFor();
    await s.page.getByRole('button', { name: 'Send the reply' }).click();
    await s.page.getByLabel('File', { exact: true }).setInputFiles({ name: 'reply.csv', mimeType: 'text/csv', buffer: Buffer.from('abc') });
    await s.page.getByText('it reads {"name":"reply.csv","content":"YWJj"').waitFor();
    json = { items: [], unreadable: ['batches'] };
    await s.page.reload();
    await s.page.getByText('these could not be read: Held batches').waitFor();
    assert.equal(await s.page.getByText('Nothing needs attention.').count(), 0);
    json = { items: [], unreadable: [] };
    await s.page.reload();
    await s.page.getByText('Nothing needs attention.').waitFor();
    await s.done();
  });
}
