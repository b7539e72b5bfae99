// Each screen with what a real hub has to show, in both colours, checked for those who cannot see it or use no mouse.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { batch } from './batches.mjs';
import { offences, open, visit } from './browser.mjs';
import { call, eventually, orphan, origin, pay, payhub, request, send, stuck } from './hub.mjs';
import { jargon } from './words.mjs';

await call('POST', '/sim/faults', { kind: 'error-5xx', target: 'bluebank/credit', count: 200 });
const doubt = await pay({ amount: '42.00' });
await call('DELETE', '/sim/faults');
const paid = await pay();
const asked = await request('31.00');
const halted = await stuck('the ledger refuses: account 7 is locked');
const lost = await orphan();
const wages = await batch('wages-may.csv', ['27713803912', '27719999999']);
const { items: processes } = await call('GET', '/api/v1/definitions?processDefinitionId=stuck-transfer');

const pages = {
  '/': 'matches no payment.', '/payments': '10.50', [`/payments/${halted.id}`]: 'account 7 is locked', [`/payments/${paid}`]: 'credited', '/payments?requests=true': '31.00', [`/payments/${asked}`]: 'Waiting for the payer', '/batches': 'wages-may.csv', [`/batches/${wages}`]: 'Retry selected rows', '/incidents': 'account 7 is locked',
  [`/instances/${halted.instance}`]: 'Post to the ledger', '/inbox': 'transfer-fulfilled', [`/inbox/${lost}`]: 'Possible matches', '/processes': 'A transfer that the test posts',
  [`/processes/${processes[0].processDefinitionKey}`]: 'Active instances', '/workers': 'payhub.payment.deliver', '/actions': 'Audit trail', '/cluster': 'Healthy',
  '/decisions': 'Evaluations', '/tasks': 'No tasks.', '/reconciliations': 'Dry run', '/breaks': 'No breaks match.', '/days': 'No reconciled days.', '/accounts': 'green-1', '/accounts/greenbank/green-1': '-10.50 USD',
  '/keys/shop?tenant=greenbank': 'No webhook, batch, agreement or waiting payment is left.', '/webhooks': 'No webhooks', '/keys': 'No API keys',
  '/suspense': 'No money is in suspense.', '/places': 'greenbank/simrail', '/search?q=27710101999': '42.00', '/nowhere': 'This page does not exist',
};

const engineers = /^\/(incidents|instances|processes|workers|cluster|decisions)/;

export function screens() {
  for (const dark of process.env.SLOW ? [false, true] : [false]) {
    test(`every screen shows what there is and serves everybody, ${dark ? 'dark' : 'light'}`, async () => {
      const s = await open('/', { dark });
      for (const [path, text] of Object.entries(pages)) {
        await visit(s.page, path);
        await s.page.locator('main').getByText(text).first().waitFor();
        if (path.startsWith('/payments/') || path.startsWith('/processes/')) await s.page.locator('.djs-shape').first().waitFor();
        assert.deepEqual(await offences(s.page), [], path);
        if (!engineers.test(path)) assert.deepEqual(await jargon(s.page), [], path);
      }
      await s.done();
    });
  }

  test('the overview shows each kind of open work with its age', async () => {
    const s = await open('/');
    for (const kind of ['Exceptions', 'Open incidents']) await s.page.getByRole('listitem').filter({ hasText: `${kind} · ` }).locator('time').first().waitFor();
    await s.done();
  });

  test('a payment that is stuck looks so in the list', async () => {
    const s = await open('/payments');
    const row = s.page.getByRole('row').filter({ has: s.page.locator(`a[href$="${halted.id}"]`) });
    await row.getByText('Incident').waitFor();
    await s.done();
  });

  test('the cluster page shows the version of payhub', async () => {
    const s = await open('/cluster');
    await s.page.getByText(`payhub version on this node: ${(await payhub('version')).version}`, { exact: true }).waitFor();
    await s.page.getByRole('columnheader', { name: 'Zeebe API' }).waitFor();
    await s.done();
  });

  test('nothing is wider than a telephone', async () => {
    const s = await open('/', { width: 390 });
    for (const [path, text] of Object.entries(pages)) {
      await visit(s.page, path);
      await s.page.locator('main').getByText(text).first().waitFor();
      assert.ok(await s.page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), `${path} scrolls sideways`);
    }
    await s.done();
  });

  test('the first page is there within a second', async t => {
    const times = [];
    while (times.length < 3 && !(times.at(-1) < 1000)) { // the best of three, for a machine that is busy
      const s = await open('/');
      const ms = await s.page.waitForFunction(() => performance.getEntriesByName('first-contentful-paint')[0]?.startTime);
      times.push(Math.round(await ms.jsonValue()));
      await s.done();
    }
    t.diagnostic(`first paint after ${times.join(', ')} ms`);
    if (process.env.SLOW) assert.ok(times.at(-1) < 1000, `first paint after ${times.join(', ')} ms`); // a latency mark
  });

  test('what happens is shown without loading again', async () => {
    const s = await open('/payments?amount=77.70');
    await s.page.getByText('No payments match').waitFor();
    await pay({ amount: '77.70' });
    await s.page.getByRole('link', { name: '77.70' }).waitFor();
    await s.done();
  });

  test('the slider shows the flow as it was', async () => {
    const s = await open(`/instances/${halted.instance}`);
    await s.page.locator('.djs-element.stuck').first().waitFor();
    await s.page.getByRole('slider').press('Home');
    await s.page.locator('.djs-element.stuck').first().waitFor({ state: 'detached' });
    await s.page.getByRole('button', { name: 'Show current state' }).click();
    await s.page.locator('.djs-element.stuck').first().waitFor();
    await s.done();
  });

  test('a request to pay leads to its payment', async () => {
    const s = await open('/payments');
    await s.page.getByRole('button', { name: 'Requests to pay' }).click();
    await s.page.getByRole('link', { name: '31.00' }).click();
    await s.page.getByText('Waiting for the payer').waitFor();
    await call('POST', `/channel/transactionRequest/${asked}/consent`, { accept: true }, { 'Platform-TenantId': 'greenbank' });
    await s.page.getByRole('link', { name: /^[0-9a-f-]{36}$/ }).click();
    await s.page.getByText('Paid', { exact: true }).first().waitFor();
    await s.done();
  });

  test('payments that were refused are found by their error', async () => {
    await pay({ amount: '5000.00' });
    const s = await open('/payments');
    await s.page.getByLabel('Reason', { exact: true }).fill('insufficient_funds');
    await s.page.waitForURL('**error=insufficient_funds');
    await s.page.getByRole('link', { name: '5,000.00' }).waitFor();
    await eventually('the list is filtered', async () => await s.page.getByRole('row').count() === 2); // its head, and the payment
    await s.page.getByRole('row').getByText('The payer’s balance is too low.').waitFor();
    await s.page.evaluate(() => localStorage.setItem('payhub.language', 'fr'));
    await s.page.reload();
    await s.page.getByRole('row').getByText('Le solde du payeur est insuffisant.').click();
    await s.page.getByRole('region', { name: 'Motif' }).getByText('Le solde du payeur est insuffisant.').waitFor();
    await s.page.locator('.djs-shape').first().waitFor();
    assert.deepEqual(await jargon(s.page), []);
    await s.done();
  });

  test('a rejected request is found by its id', async () => {
    const rejected = await send('/v1/payments?colour=red', { headers: { 'Platform-TenantId': 'greenbank' } });
    const id = rejected.headers.get('X-Request-Id');
    await eventually('it is recorded', async () => (await call('GET', `/api/v1/rejections?requestId=${id}`)).items[0]);
    const s = await open(`/search?q=${id}`);
    await s.page.getByRole('region', { name: 'Rejected requests' }).getByText('colour').waitFor();
    await s.done();
  });

  test('a payment is found by what an operator has in hand', async () => {
    const s = await open('/');
    for (const text of [doubt, doubt.slice(0, 20), '42.00 USD']) {
      await s.page.getByRole('searchbox').first().fill(text);
      await s.page.keyboard.press('Enter');
      await s.page.waitForURL(`**/payments/${doubt}`);
      await s.page.getByRole('heading', { name: '42.00 USD' }).waitFor();
      await s.page.goto(`${origin}/console/`);
    }
    await s.done();
  });
}
