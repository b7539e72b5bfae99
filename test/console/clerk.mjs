// What a clerk needs of every page: names and receipts, open work, money that equals the ledger, and no engineer's words.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { fits, open, visit } from './browser.mjs';
import { approve, call, eventually, paid } from './hub.mjs';
import { arrive } from './suspense.mjs';
import { jargon } from './words.mjs';

const cents = text => BigInt(text.replace(/[^\d-]/g, ''));

export function clerk() {
  test('every code of the hub has a text', () => {
    const read = path => readFileSync(new URL('../../' + path, import.meta.url), 'utf8');
    const sources = ['codes', 'hooks', 'request', 'steps'].map(name => `flows/contract/${name}.go`)
      .concat('internal/payment/status.go', 'internal/payment/claim.go', 'internal/payment/restore.go', 'internal/ops/transfer_summary.go');
    const codes = [...sources.map(read).join().matchAll(/(?:\bCode|\bdoubt\w+) += "([A-Z_]+)"/g)].map(match => match[1]);
    const texts = read('hub/internal/operators/console/web/src/texts/reasons.ts');
    assert.ok(codes.length > 40);
    assert.deepEqual(codes.filter(code => !texts.includes(`'reason.${code}'`)), []);
  });

  test('money in suspense is on the overview, leads its row by name, and is found by its receipt or SMS', async () => {
    const { transactionId } = await arrive('Wanjiru Kamau', 'no such loan', '1234.56');
    const s = await open('/?tenant=greenbank&kind=suspense');
    const work = s.page.getByRole('region', { name: 'Needs attention' });
    await work.getByRole('listitem').filter({ hasText: /Money in suspense · greenbank.*1,234\.56 USD/s }).waitFor();
    await fits(s.page, 'overview');
    await visit(s.page, '/payments');
    await s.page.getByRole('row').filter({ hasText: /^\s*Wanjiru Kamau.*QK123456\s*Incoming.*1,234\.56 USD\s*In suspense/s }).waitFor();
    assert.ok(!(await s.page.getByRole('table').innerText()).includes(transactionId));
    await fits(s.page, 'payments');
    const sms = 'QK123456 Confirmed. USD1,234.56 sent to GREENBANK for account no such loan from 254708374149 on 4/5/26 at 1:07 PM.\n'
      + 'New balance is USD88.10. Transaction cost, USD0.00. Amount you can transact within the day is 498,765.44. Separate personal and business funds.';
    for (const text of ['qk123456', 'usd 1,234.56', sms]) {
      await visit(s.page, '/payments');
      await s.page.getByRole('searchbox').fill(text);
      await s.page.keyboard.press('Enter');
      await s.page.getByRole('heading', { name: '1,234.56 USD from Wanjiru Kamau' }).waitFor();
    }
    await s.page.locator('.djs-shape').first().waitFor();
    assert.deepEqual(await jargon(s.page), []);
    assert.match((await s.page.locator('main h2').allInnerTexts()).join(), /^What it waits for,Details,.*Funds,.*,Flow$/);
    await s.done();
  });

  test('a held batch, its approval and a paused rail are open work of their tenant alone', async () => {
    const workOf = async tenant => (await call('GET', `/api/v1/work?tenant=${tenant}`)).items.filter(w => w.count && w.oldestAt).map(w => w.kind);
    const file = 'request_id,payer_identifier_type,payer_identifier,payee_identifier_type,payee_identifier,payee_dfsp_id,amount,currency\n'
      + '1,msisdn,27713803912,msisdn,27710101999,greenbank,0.07,USD';
    const { batchId } = await call('POST', '/api/v1/batches', { tenantId: 'bluebank', fileName: 'tips.csv', content: btoa(file) });
    const { action } = await call('POST', `/api/v1/batches/${batchId}/approve`, { reason: 'tips' });
    await call('POST', '/api/v1/rails/bluebank/slow/pause', { reason: 'maintenance' });
    const kinds = ['approvals', 'batches', 'railsPaused'];
    await eventually('all are counted', async () => (await workOf('bluebank')).filter(kind => kinds.includes(kind)).length === kinds.length);
    assert.deepEqual((await workOf('redbank')).filter(kind => kind === 'batches' || kind === 'railsPaused'), []);
    await call('POST', '/api/v1/rails/bluebank/slow/resume', { reason: 'done' });
    await call('POST', `/api/v1/actions/${action.id}/refuse`, { reason: 'not today' }, { 'X-Operator': 'grace' });
    await call('POST', `/api/v1/batches/${batchId}/reject`);
    await eventually('the rejected batch is no work', async () => !(await workOf('bluebank')).includes('batches'));
  });

  test('money in less money out is the change of the ledger, and a silent rail has an unknown float', async () => {
    const ledger = async () => (await call('GET', '/api/v1/ledgers/greenbank/accounts')).items
      .filter(account => account.currency === 'USD').reduce((sum, account) => sum + cents(account.balance), 0n);
    const totals = async () => {
      const { in: moneyIn, out } = (await call('GET', '/api/v1/money?tenant=greenbank')).currencies.find(c => c.currency === 'USD');
      return [cents(moneyIn.total), cents(out.total)];
    };
    await paid({ amount: '0.01' });
    const [before, [inBefore, outBefore]] = [await ledger(), await totals()];
    await paid({ amount: '0.10' });
    const { transactionId } = await paid({ amount: '3.00', payee: '254700000111', headers: { 'X-PayeeDFSP-ID': 'simrail' } });
    const amount = '0.20';
    await call('POST', `/api/v1/transfers/${transactionId}/return`, { returnId: 'RT26002', amount, reason: 'over the limit' }, { 'X-Operator': 'ada' });
    await approve('over the limit');
    const expected = [inBefore + 20n, outBefore + 310n];
    await eventually('the return is counted', async () => (await totals()).join() === expected.join());
    assert.equal(await ledger() - before, 20n - 310n);

    const reported = (id, amount, low) => ({ tenantId: 'greenbank', id, balance: { available: { amount, currency: 'USD' }, low, at: new Date() } });
    const items = [...(await call('GET', '/api/v1/rails')).items, reported('wallet', '90071992547409.93', false), reported('bank', '12.00', true)];
    const s = await open('/?tenant=greenbank', { route: c => c.route('**/api/v1/rails*', r => r.fulfill({ json: { items } })) });
    const usd = s.page.getByRole('region', { name: 'Money (USD)' });
    const shown = async name => cents(await usd.getByRole('group', { name }).locator('p').innerText());
    assert.deepEqual([await shown('Money in'), await shown('Money out')], expected);
    await usd.getByRole('group', { name: 'Float' }).getByText('90,071,992,547,409.93 USD').waitFor();
    await fits(s.page, 'float');
    await s.page.getByLabel('Tenant').selectOption('bluebank');
    await usd.getByRole('listitem').filter({ hasText: 'bluebank/slow' }).getByText('Unknown').waitFor();
    await visit(s.page, '/payments');
    await s.page.getByRole('row').filter({ has: s.page.locator(`a[href$="${transactionId}"]`) }).getByText('Partially returned').waitFor();
    await s.done();
  });
}
