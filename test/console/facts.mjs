// A preview is the plan that runs, a failure names its cause and its next step, and nothing that is typed is lost.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { confirm } from './acts.mjs';
import { fits, open, visit } from './browser.mjs';
import { newFolder } from './demo.mjs';

const file = name => new URL(name, import.meta.url).pathname;
const button = (scope, name) => scope.getByRole('button', { name, exact: true });
const enabled = page => page.locator('dialog button[type=submit]:enabled');

/** Switches a browser to French before its first page. */
export const inFrench = context => context.addInitScript(() => localStorage.setItem('payhub.language', 'fr'));

// This rail knows every wallet under one name.
const rail = createServer((r, w) => w.end(JSON.stringify(r.url === '/capabilities'
  ? { operations: ['payout'], idempotent: true, partyLookup: true } : { state: 'done', name: 'Peter Otieno', providerReference: randomUUID() })));

let hub;
const greenbank = { 'Platform-TenantId': 'greenbank' };
const get = path => hub.call('GET', '/api/v1' + path);
const act = (path, body) => hub.call('POST', '/api/v1' + path, { reason: 'a test', ...body });
const balanceOf = async account => (await get('/ledgers/greenbank/accounts')).items.find(a => a.account === account).balance;
const show = (path, options) => open(path, { origin: hub.origin, name: 'ada', ...options });

const fund = (id, amount) => act(`/ledgers/greenbank/accounts/${id}/fund`, { amount: { amount, currency: 'USD' }, reference: randomUUID() });

/** Opens an account at greenbank, whose id is its alias too. */
async function account(id, holder, balance) {
  await act('/ledgers/greenbank/accounts', { account: id, displayName: holder, currency: 'USD', aliases: [{ partyIdType: 'ACCOUNT_ID', partyIdentifier: id }] });
  if (balance) await fund(id, balance);
}

/** Makes a payment, and returns its id once the lists have it in a state. */
async function pay(from, to, amount, state = 'COMMITTED') {
  const party = p => (typeof p === 'string' ? { type: 'ACCOUNT_ID', id: p, institution: 'greenbank' } : p);
  const order = { from: { type: 'ACCOUNT_ID', id: from }, to: party(to), amount, currency: 'USD' };
  const { id } = await hub.call('POST', '/v1/payments', order, { ...greenbank, 'Idempotency-Key': randomUUID() });
  await hub.eventually(`the payment is ${state}`, async () => (await get('/transfers/' + id)).state === state, 30);
  return id;
}

/** A customer pays 100.00 to a shop, and a fee of 0.25. */
async function purchase(name) {
  await account(name + '-buyer', 'Amina Diallo', '500.00');
  await account(name + '-shop', 'Corner Grocer');
  return pay(name + '-buyer', name + '-shop', '100.00');
}

async function refundDialog(page, label = 'Refund') {
  await button(page, label).click();
  await enabled(page).waitFor();
  return page.getByRole('dialog');
}

function previews() {
  test('a refund shows each fee before it is made, and can return the payment’s', async () => {
    const id = await purchase('fees');
    const { page, done } = await show('/payments/' + id, { allow: /404/ }); // The refund's page is opened before the store may have it.
    const dialog = page.getByRole('dialog');
    await button(page, 'Refund').click();
    await dialog.getByText('Corner Grocer has only 100.00 USD available, and this takes 100.25 USD.').waitFor();
    await dialog.getByLabel('Amount').fill('40.00');
    await dialog.getByRole('row', { name: 'In all 40.25 USD' }).waitFor();
    await dialog.getByText('The fee of 0.25 USD that the payer has paid is not returned.').waitFor();
    await dialog.getByText('Corner Grocer has 100.00 USD available now, and 59.75 USD afterwards.').waitFor();
    await fits(page, 'refund-en');
    await confirm(page, 'one was broken');
    await page.keyboard.press('Escape');
    await page.getByText(/fees-shop has 59\.75 USD of this payment after 0\.25 USD of fees/).waitFor();
    assert.deepEqual([await balanceOf('fees-shop'), await balanceOf('fees-buyer')], ['59.75', '439.75']);

    await button(page, 'Refund').click();
    await dialog.getByLabel('Amount').fill('10');
    await dialog.getByLabel('Also return the payment’s fees').check();
    await dialog.getByText('10.25 USD goes back to Amina Diallo').waitFor();
    await dialog.getByText('--return-fees').waitFor();
    await confirm(page, 'our mistake');
    assert.deepEqual([await balanceOf('fees-shop'), await balanceOf('fees-buyer')], ['49.75', '450.00']);
    await page.getByText('The payer also got its fee of 0.25 USD back.').waitFor();
    await page.getByText('Fee of 0.25 USD, which a refund has returned').waitFor();
    assert.equal(await page.getByText('+ 0.25 USD of fees returned').count(), 1);
    await dialog.getByRole('link', { name: 'View refund' }).click();
    await page.getByRole('heading', { name: '10.00 USD from Corner Grocer to Amina Diallo' }).waitFor();
    await page.getByRole('cell', { name: 'Fee given back' }).first().waitFor();
    await done();
  });

  test('only the amount that the screen shows is refunded', async () => {
    const id = await purchase('typed');
    await fund('typed-shop', '1.00'); // for the fee of a full refund
    const { page, done } = await show('/payments/' + id, { allow: /409/ });
    const dialog = await refundDialog(page), sent = [];
    page.on('request', r => { if (r.method() === 'POST' && !r.url().includes('dryRun')) sent.push(r.postDataJSON().amount.amount); });
    await dialog.getByLabel('Reason', { exact: true }).fill('broken');
    await dialog.getByLabel('Amount').fill('5');
    await dialog.getByText('5.00 USD goes back').waitFor();
    await page.keyboard.type('0');
    await page.keyboard.press('Enter');
    await dialog.getByText('50.00 USD goes back').waitFor();
    assert.deepEqual(sent, []);

    await pay('typed-shop', 'typed-buyer', '90.00'); // The server finds that the preview on the screen is out of date.
    await enabled(page).click();
    await dialog.getByText('The effect has changed since it was shown').waitFor();
    await dialog.getByText('Corner Grocer has only 10.75 USD available, and this takes 50.25 USD.').waitFor();
    assert.equal(await enabled(page).count(), 0);
    assert.deepEqual([sent, (await get(`/transfers/${id}/record`)).refunds], [['50'], []]);
    await done();
  });

  test('the approver of a payroll sees its fees and each warning, and leaves a row out', async () => {
    await account('estate', 'Acacia Tea Estate', '200.00');
    for (const [id, name] of [['ann', 'Ann Wanjiru'], ['ben', 'Ben Mwangi'], ['eve', 'Eve Stranger']]) await account(id, name);
    const rows = [['ann', 'Ann Wanjiru', '105.00'], ['ben', 'Ben Mwangi', '25.00'], ['eve', 'Carl Otieno', '30.00']];
    const heading = 'request_id,payer_identifier_type,payer_identifier,payee_identifier_type,payee_identifier,payee_name,payee_dfsp_id,amount,currency';
    const text = [heading, ...rows.map(([id, name, amount]) => `${id},account_id,estate,account_id,${id},${name},greenbank,${amount},USD`)].join('\n');
    const { batchId } = await hub.call('POST', '/api/v1/batches', { tenantId: 'greenbank', fileName: 'wages.csv', content: btoa(text) }, { 'X-CorrelationID': randomUUID() });
    await hub.eventually('the payees are looked up', async () => !(await get(`/batches/${batchId}/preview`)).review.payees.pending);
    const { action } = await hub.call('POST', `/api/v1/batches/${batchId}/approve-new-rows`, { reason: 'July' }, { 'X-Operator': 'ada' });
    const printed = await hub.payhub('action', 'approve', action.id, '--by', 'grace', '--dry-run', '--leave-out', '2');
    assert.equal(printed.typedEffect.notes[0].amount.amount, '135.75');

    const french = await show('/actions/' + action.id, { name: 'grace', route: inFrench });
    await french.page.getByLabel('Payer la ligne 3').uncheck();
    await button(french.page, 'Approuver').click();
    await french.page.getByRole('dialog').getByText(/Acacia Tea Estate est débité d’au plus 130,75 USD, dont 0,75 USD de frais/).waitFor();
    await fits(french.page, 'payroll-approval-fr');
    await french.done();

    const { page, done } = await show('/actions/' + action.id, { name: 'grace' });
    await page.getByRole('row', { name: 'In all 161.00 USD' }).waitFor();
    await page.getByLabel('Pay row 3').uncheck();
    await button(page, 'Approve').click();
    const dialog = page.getByRole('dialog');
    await dialog.getByText('Acacia Tea Estate is debited at most 130.75 USD, of which 0.75 USD is fees. Rows: 2.').waitFor();
    await dialog.getByRole('row', { name: 'In all 130.75 USD' }).waitFor();
    await dialog.getByText('Rows whose account is held under another name: 1').waitFor();
    await dialog.getByText('Rows that are left out: 1, for 30.00 USD.').waitFor();
    await fits(page, 'payroll-approval-en');
    await confirm(page, 'without the stranger');
    await hub.eventually('the batch is paid', async () => (await get(`/batches/${batchId}/preview`)).status === 'COMPLETED');
    assert.deepEqual([await balanceOf('estate'), await balanceOf('eve')], ['69.25', '0.00']);
    await hub.eventually('the result has the row', async () =>
      /^3,.*SKIPPED,,an operator has left it out/m.test(await (await hub.send(`/api/v1/batches/${batchId}/result.csv`)).text()));

    await page.keyboard.press('Escape');
    await visit(page, '/batches/' + batchId);
    await page.getByRole('link', { name: 'Row 3', exact: true }).click();
    await page.getByRole('heading', { name: 'wages.csv', level: 2 }).waitFor();
    assert.doesNotMatch(await page.locator('main').innerText(), /is debited|Before you pay/);

    const again = await hub.call('POST', '/api/v1/batches', { tenantId: 'greenbank', fileName: 'again.csv', content: btoa(text) }, { 'X-CorrelationID': randomUUID() });
    const duplicates = (await get(`/batches/${again.batchId}/preview`)).rows.filter(r => r.duplicate).map(r => r.row);
    assert.deepEqual(duplicates.sort(), [1, 2]); // The row that was left out is still owed.
    await done();
  });
}

function failures() {
  test('a failed payment says whose account, which amount or limit, and what to do', async () => {
    await account('exact', 'Kofi Mensah', '100.00');
    await account('rich', 'Lerato Molefe', '9000.00');
    await account('blocked', 'Sipho Dlamini', '50.00');
    await act('/ledgers/greenbank/accounts/blocked/block');
    const short = await pay('exact', 'rich', '100.00', 'ABORTED');
    const expected = [
      [short, 'The payer’s balance is too low for 100.25 USD, which includes a fee of 0.25 USD.', 'Fund the account'],
      [await pay('blocked', 'rich', '1.00', 'ABORTED'), 'The payer’s account is blocked.', 'has unblocked it'],
      [await pay('rich', 'blocked', '1.00', 'ABORTED'), 'The payee’s account is blocked.', 'has unblocked it'],
      [await pay('rich', 'missing', '1.00', 'ABORTED'), 'No account has the payee’s number.', 'Check the number'],
      [await pay('rich', 'exact', '5000.00', 'ABORTED'), 'The payment would exceed the payer’s daily limit.', 'Make a smaller payment'],
    ];
    const { page, done } = await show('/');
    for (const [id, cause, next] of expected) {
      await visit(page, '/payments/' + id);
      await page.getByRole('region', { name: 'Reason' }).filter({ hasText: cause }).getByText(next).waitFor();
      if (id === short) await fits(page, 'failed-en');
    }

    // Each filter accepts what the console shows.
    const rows = page.getByRole('table', { name: 'Payments' }).locator('tbody tr');
    for (const [label, typed, found] of [['Amount', '5,000.00', '5,000.00'], ['Payer or payee', 'Kofi Mensah', 'Kofi'], ['Reason', expected[0][1], '100.25']]) {
      await visit(page, '/payments');
      await Promise.all([page.waitForResponse(/transfers\?.*(amount|party|error)=/), page.getByLabel(label, { exact: true }).fill(typed)]);
      await hub.eventually(`${label} finds its payments only`, async () => {
        const texts = await rows.allInnerTexts();
        return texts.length && texts.every(text => text.includes(found));
      }, 10);
    }
    await done();

    const french = await show('/payments/' + short, { route: inFrench });
    await french.page.getByText('Le solde du payeur est insuffisant pour 100,25 USD, dont 0,25 USD de frais.').waitFor();
    await french.page.locator('.djs-label').filter({ hasText: 'Réserver' }).first().waitFor();
    await french.page.getByText('Frais de 0,25 USD, qui n’ont pas été prélevés').waitFor();
    await fits(french.page, 'failed-fr');
    await french.done();
  });

  test('a payout shows the holder that the rail has found, and a failed refund reads as failed', async () => {
    const id = await purchase('spent');
    const payout = await pay('spent-shop', { type: 'MSISDN', id: '254700000111', institution: 'wallets', name: 'Rift Haulage' }, '80.00');
    const { actionResult } = await act(`/transfers/${id}/refund`);
    assert.deepEqual([actionResult.items[0].fact.code, actionResult.items[0].fact.reasonCode], ['money-stays', 'INSUFFICIENT_FUNDS']);
    const { page, done } = await show('/payments/' + payout);
    await page.getByText('Account holder: Peter Otieno').waitFor();
    await visit(page, '/payments/' + id);
    await page.getByRole('link', { name: 'View refund' }).click();
    await page.getByRole('heading', { name: '100.00 USD from Corner Grocer to Amina Diallo' }).waitFor();
    await page.locator('main header').getByText('Failed', { exact: true }).waitFor();
    await visit(page, '/payments?requests=true');
    await page.locator(`tr:has(a[href*="${actionResult.items[0].refundId}"])`).getByText('Started', { exact: true }).waitFor();
    await done();
  });

  test('an imported doubt is found by its request id, and can be decided', async () => {
    const exported = join(newFolder(), 'export.csv');
    writeFileSync(exported, 'transaction_id,request_id,outcome,completed_at,amount,currency\nold-1,wage-1,,,1250.50,USD\n');
    await hub.payhub('phee', 'import', exported, '--tenant', 'greenbank');
    await hub.eventually('the payment is listed', () => get('/transfers/old-1'));
    const { page, done } = await show('/search?q=wage-1', { route: inFrench });
    await button(page, 'Statuer').waitFor();
    await fits(page, 'imported-fr');
    await done();
  });

  test('an amount is typed in the form of the language, and an ambiguous one is named', async () => {
    const id = await purchase('forms');
    await fund('forms-shop', '1.00'); // for the fee of a full refund
    const english = await show('/payments/' + id);
    await (await refundDialog(english.page)).getByLabel('Amount').fill('20,25');
    await english.page.getByText('“20,25” could mean 20.25 or 2,025.').waitFor();
    await english.done();

    const { page, done } = await show('/payments/' + id, { route: inFrench, allow: /422/ });
    const dialog = await refundDialog(page, 'Rembourser'), amount = dialog.getByLabel('Montant');
    assert.equal(await amount.inputValue(), '100,00');
    for (const [typed, message] of [
      ['1.250', /peut signifier 1,25 ou 1\s250\./], ['5,000', /peut signifier 5,00 ou 5\s000\./], ['1,2345', /plus de décimales/],
      ['5,000.00', /n’est pas un montant tel que 1\s250,00/], ['1 000,00 USD', /1\s000,00 USD dépasse les 100,00 USD/],
    ]) {
      await amount.fill(typed);
      await dialog.getByRole('alert').getByText(message).waitFor();
      assert.equal(await enabled(page).count(), 0);
    }
    await amount.fill('20,25');
    await dialog.getByLabel('Motif').fill('cassé');
    await enabled(page).waitFor();
    await fits(page, 'refund-fr');
    await enabled(page).click();
    await dialog.getByText('Les fonds ont été transférés.').waitFor();
    assert.equal(await balanceOf('forms-buyer'), '420.00');
    await done();
  });
}

async function typeWithTab(page, first, second) {
  await page.keyboard.type(first);
  await page.keyboard.press('Tab');
  await page.keyboard.type(second, { delay: 60 });
}

function forms() {
  test('what is typed right after Tab is kept, in a task’s form and in the filters', async () => {
    await hub.payhub('deploy', file('typing.bpmn'), file('typing.form'));
    const { processInstanceKey } = await hub.call('POST', '/v2/process-instances', { processDefinitionId: 'typing' });
    const task = await hub.eventually('the task is listed', async () => (await hub.call('POST', '/v2/user-tasks/search', { filter: { processInstanceKey } })).items[0]);
    const { page, done } = await show('/tasks/' + task.userTaskKey);
    await button(page, 'Claim').click();
    await page.getByLabel('Ceiling').click();
    await typeWithTab(page, '125', 'INV-2027');
    assert.deepEqual([await page.getByLabel('Ceiling').inputValue(), await page.getByLabel('Invoice').inputValue()], ['125', 'INV-2027']);

    await visit(page, '/payments');
    await page.getByLabel('Amount').click();
    await typeWithTab(page, '7', 'USD');
    await page.waitForURL(/amount=7&currency=USD/);
    await done();
  });

  test('a dialog promises no retry after a lost request, which is carried out once when it is sent again', async () => {
    const id = await purchase('lost');
    await fund('lost-shop', '1.00'); // for the fee of a full refund
    const route = context => context.route(/refund\?preview/, async r => { await r.fetch(); await r.abort(); }, { times: 1 });
    const { page, done } = await show('/payments/' + id, { route, allow: /ERR_FAILED/ });
    const dialog = await refundDialog(page);
    await dialog.getByLabel('Amount').fill('10');
    await dialog.getByLabel('Reason', { exact: true }).fill('broken');
    await enabled(page).click();
    await dialog.getByText('Send it again: it is carried out at most once.').waitFor();
    assert.doesNotMatch(await dialog.innerText(), /automatically/);
    await enabled(page).click();
    await dialog.getByText('The money has moved.').waitFor();
    assert.equal(await balanceOf('lost-shop'), '91.00');
    await done();
  });

  test('a dialog that shows an error does not repeat its dry run', async () => {
    const { page, done } = await show('/keys', { allow: /400/ });
    await page.clock.install();
    let dryRuns = 0;
    page.on('request', r => { dryRuns += r.url().includes('dryRun'); });
    await page.getByRole('textbox').last().fill('no valid name');
    await page.keyboard.press('Enter');
    await page.getByRole('dialog').getByRole('alert').waitFor();
    await page.clock.runFor(2000);
    await page.evaluate(() => fetch('/api/v1/work')); // An earlier request has been seen once this one is done.
    assert.equal(dryRuns, 1);
    await done();
  });
}

export function facts() {
  describe('facts', () => {
    before(async () => {
      await new Promise(listening => rail.listen(0, '127.0.0.1', listening).unref());
      hub = await import('./hub.mjs?' + new URLSearchParams({
        fourEyes: '[none]', rails: JSON.stringify([{ id: 'wallets', kind: 'http', url: `http://127.0.0.1:${rail.address().port}` }]),
        greenbank: 'hooks: {payer: {fees: {decision: demo-tariff, refunds: true}}}, '
          + 'payerLimits: [{period: day, currency: USD, amount: "1000.00"}]',
      }));
      await hub.payhub('deploy', file('../../hub/internal/dev/demo/tariff.dmn'));
    });
    after(() => hub.stop());
    previews();
    failures();
    forms();
  });
}
