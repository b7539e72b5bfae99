// The tour of the console on a hub with a login: each role gets only the pages and buttons that payhub allows it.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { after, before, describe, test } from 'node:test';
import { fits, offences, open, visit } from './browser.mjs';
import { productsOfGreenbank, staff } from './staff.mjs';

let hub, payment;

const asClient = () => ({ 'Platform-TenantId': 'greenbank', 'Idempotency-Key': randomUUID() });
const asAda = { 'X-Operator': 'ada' };
const shop = createServer((_, w) => w.end());

async function start() {
  await new Promise(listening => shop.listen(0, '127.0.0.1', listening).unref());
  hub = await import('./hub.mjs?' + new URLSearchParams({ greenbank: productsOfGreenbank }));
  const models = ['gift.bpmn', '../../hub/internal/dev/demo/tariff.dmn', '../../examples/customer-standing-order/customer-standing-order.bpmn'];
  await hub.payhub('deploy', ...models.map(name => new URL(name, import.meta.url).pathname));
  await hub.call('POST', '/v1/webhooks', { url: `http://127.0.0.1:${shop.address().port}/shop`, types: ['payment.committed'] }, asClient());
  const order = { from: { type: 'MSISDN', id: '27710101999' }, to: { type: 'ACCOUNT_ID', id: 'green-shop', institution: 'greenbank' }, amount: '12.34', currency: 'USD' };
  payment = (await hub.call('POST', '/v1/payments', order, asClient())).id;
  await hub.eventually('it is paid', async () => (await hub.call('GET', `/api/v1/transfers/${payment}`)).state === 'COMMITTED');
  await hub.call('POST', `/api/v1/transfers/${payment}/refund`, { reason: 'goods returned' }, asAda);
}

/** Signs in, and opens each page of the menu. Any denied request is an error in the browser's console, which done() reports. */
async function tour(user) {
  const s = await open('/../auth/login?return=%2Fconsole%2F', { origin: hub.origin, name: user });
  const { page } = s, menu = page.getByRole('navigation', { name: 'Menu' }), buttons = new Set(), pending = new Set();
  page.on('request', r => r.url().endsWith('/events') || pending.add(r));
  for (const end of ['requestfinished', 'requestfailed']) page.on(end, r => pending.delete(r));
  await page.getByRole('button', { name: 'Sign out' }).waitFor();
  await menu.getByRole('link', { name: 'Make a payment' }).waitFor({ state: 'detached' });
  const paths = await menu.getByRole('link').evaluateAll(links => links.map(a => a.pathname.replace('/console', '')));
  const { items: [{ action }] } = await hub.call('GET', '/api/v1/actions');
  for (const path of [...paths, `/payments/${payment}`, `/actions/${action.id}`]) {
    await visit(page, '/nowhere');
    await page.getByRole('heading', { name: 'Not found' }).waitFor();
    await visit(page, path);
    await page.waitForFunction(() => !/^(Not found|undefined)$/.test(document.querySelector('main h1')?.innerText) && !document.querySelector('main :is(.outline, [aria-busy=true])'))
      .catch(e => { throw new Error(`${path}: ${e.message}`); });
    await hub.eventually('its requests have ended', () => !pending.size);
    await page.evaluate(() => new Promise(drawn => requestAnimationFrame(() => requestAnimationFrame(drawn))));
    for (const label of await page.getByRole('main').getByRole('button').allInnerTexts()) buttons.add(label);
    assert.equal(await page.getByRole('alert').count(), 0, path);
  }
  const changes = ['Approve', 'Reject', 'Refund', 'Correct', 'Upload', 'Reconcile', 'Pause', 'Fund', 'Deploy', 'Send again'];
  return { ...s, paths, changes: changes.filter(label => buttons.has(label)) };
}

async function deliveryOf(page) {
  await visit(page, '/webhooks');
  const row = page.getByRole('table', { name: 'Deliveries' }).getByRole('row', { name: /payment\.committed 12\.34 USD.*HTTP 200/ });
  await row.getByText('Request body').click();
  return row.locator('pre').innerText();
}

export function secured() {
  describe('on a hub with a login', () => {
    before(start);
    after(() => hub.stop());

    test('an operator can act, cannot approve, and reads deliveries in clear', async () => {
      const { page, done, paths, changes } = await tour('ada');
      assert.ok(paths.includes('/accounts') && paths.includes('/cluster'));
      assert.deepEqual(changes, ['Reject', 'Refund', 'Correct', 'Upload', 'Reconcile', 'Pause', 'Fund', 'Send again']);
      assert.match(await deliveryOf(page), /27710101999/);
      assert.deepEqual(await offences(page), []);
      await visit(page, '/pay');
      await page.getByText('Your roles do not include this page.').waitFor();
      await done();
    });

    test('an approver can only approve and reject', async () => {
      const { done, paths, changes } = await tour('grace');
      assert.deepEqual([paths.includes('/accounts'), changes], [false, ['Approve', 'Reject']]);
      await done();
    });

    test('a viewer of one tenant gets no button, and no personal data', async () => {
      const { page, done, paths, changes } = await tour('vera');
      assert.deepEqual([paths.includes('/accounts'), paths.includes('/cluster'), changes], [false, false, []]);
      assert.doesNotMatch(await deliveryOf(page), /27710101999|green-shop|Green/);
      await fits(page, 'viewer');
      await done();
    });

    test('an operator of one tenant can act, and gets no page of the whole hub', async () => {
      const { done, paths, changes } = await tour('gita');
      assert.deepEqual([paths.includes('/cluster'), changes.includes('Refund'), changes.includes('Approve')], [false, true, false]);
      await done();
    });

    staff(() => hub);
  });
}
