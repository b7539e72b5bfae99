// What staff do with their own login about webhooks, API keys and products.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { test } from 'node:test';
import { confirm } from './acts.mjs';
import { fits, offences, open, visit } from './browser.mjs';
import { inFrench } from './facts.mjs';

export const productsOfGreenbank = 'hooks: {payer: {fees: {decision: demo-tariff}, committed: {process: gift}}}, '
  + 'grants: [{name: gift, process: gift, from: {account: green-shop}, to: payer, most: "1", limit: {period: day, amount: "99", currency: USD}}, '
  + '{name: order, process: customer-standing-order, from: holder, to: counterparty, most: "500", limit: {period: month, amount: "600", currency: USD}}]';

const button = (scope, name) => scope.getByRole('button', { name, exact: true });
const asClient = key => ({ 'Platform-TenantId': 'greenbank', 'Idempotency-Key': randomUUID(), ...(key && { Authorization: 'Bearer ' + key }) });
const parties = { from: { type: 'MSISDN', id: '27710101999' }, to: { type: 'ACCOUNT_ID', id: 'green-shop', institution: 'greenbank' } };
const pay = (hub, amount, key, more) => hub.call('POST', '/v1/payments', { ...parties, amount, currency: 'USD', ...more }, asClient(key));

/** Creates a webhook whose receiver responds with its status, and counts the requests about an amount. */
async function webhook(hub, status, key) {
  const bodies = [], receiver = { status, count: amount => bodies.filter(body => body.includes(`"${amount}"`)).length };
  const server = createServer((r, w) => r.on('data', body => bodies.push(String(body))).on('end', () => w.writeHead(receiver.status).end()));
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  const created = await hub.call('POST', '/v1/webhooks', { url: `http://127.0.0.1:${server.address().port}`, types: ['payment.committed'] }, asClient(key));
  return Object.assign(receiver, { id: created.id });
}

const deliveryOf = (page, amount) => page.getByRole('table', { name: 'Deliveries' }).getByRole('row', { name: `${amount} USD` });

function deliveries(hubOf) {
  test('a delivery that is still retried is under Failed, and a tenant’s operator sends it again, once for a double click', async () => {
    const hub = hubOf(), receiver = await webhook(hub, 503);
    await pay(hub, '7.31');
    const { page, done } = await open(`/webhooks?webhook=${receiver.id}&state=failed`, { origin: hub.origin, name: 'gita' });
    const row = deliveryOf(page, '7.31');
    await row.getByText('Failing').waitFor();
    await button(row, 'Send again').click();
    await page.getByRole('status').getByText('Sent again, and rejected (HTTP 503).').waitFor();
    await fits(page, 'resend-rejected');

    const requests = [];
    page.on('request', r => r.url().endsWith('/resend') && requests.push(r));
    await page.getByLabel('State').selectOption('');
    receiver.status = 204;
    await button(row, 'Send again').dblclick({ delay: 100 });
    await page.getByRole('status').getByText('Sent again, and delivered (HTTP 204).').waitFor();
    assert.equal(requests.length, 1);
    await page.getByLabel('State').selectOption('failed');
    await row.waitFor({ state: 'detached' });
    await done();

    const path = new URL(requests[0].url()).pathname;
    const statusFor = async user => (await hub.send(path, { method: 'POST', headers: { 'X-Operator': user } })).status;
    assert.deepEqual(await Promise.all(['vera', 'grace', 'bheki'].map(statusFor)), [403, 403, 403]);
  });

  test('on payhub dev --keys a delivery is sent again without a key', async t => {
    const hub = await import('./hub.mjs?login=keys');
    t.after(hub.stop);
    const receiver = await webhook(hub, 200, hub.sandboxKey());
    await pay(hub, '7.32', hub.sandboxKey());
    const { page, done } = await open('/webhooks', { origin: hub.origin });
    await deliveryOf(page, '7.32').getByText('Delivered').waitFor();
    await button(page, 'Send again').dblclick({ delay: 100 });
    await page.getByText('Sent again, and delivered (HTTP 200).').waitFor();
    assert.equal(receiver.count('7.32'), 2);
    await done();
  });
}

/** Requests a key on the page of keys, and returns the secret that the open dialog shows. */
async function issue(page, client) {
  await page.getByLabel('Name of a new client').fill(client);
  await button(page, 'Issue a key').click();
  await confirm(page, 'a key for ' + client, 'Pending approval');
  return page.getByRole('dialog').getByText(/^phk_\w{35}$/).innerText();
}

const statusWith = async (hub, key) => (await hub.send('/v1/payments', { headers: asClient(key) })).status;

function keys(hubOf) {
  test('a new key is in its dialog and outlasts “View action”; its banner names its client, and goes with the tenant and the key', async () => {
    const hub = hubOf(), sent = [];
    const { page, done } = await open('/keys?tenant=greenbank', { origin: hub.origin, name: 'ada' });
    page.on('request', r => sent.push(r.url(), r.postData()));
    const key = await issue(page, 'kiosk');
    await fits(page, 'key-dialog');
    await page.getByRole('link', { name: 'View action' }).click();
    await page.getByText('a key for kiosk').waitFor();
    await page.getByText(/^kiosk can pay from and read every account of greenbank with the key phk_\w{8}, until \d{4}-/).waitFor();
    const french = await open(page.url().slice(page.url().indexOf('/actions/')), { origin: hub.origin, name: 'grace', route: inFrench });
    await button(french.page, 'Approuver').click();
    await french.page.getByRole('dialog').getByText(/^kiosk peut débiter et consulter tous les comptes de greenbank .* jusqu’au \d{4}-/).waitFor();
    await french.done();
    await page.goBack();
    const banner = page.getByRole('status').filter({ hasText: key });
    await banner.getByText('New key of kiosk at greenbank. It is valid only if an approver agrees.').waitFor();
    await hub.approve('a key for kiosk');
    await banner.getByText('It is valid.').waitFor();
    await hub.eventually('the key works', async () => await statusWith(hub, key) === 200);
    await button(page, 'Rotate').waitFor();
    await fits(page, 'keys');

    await page.getByLabel('Tenant').selectOption('bluebank');
    await banner.waitFor({ state: 'detached' });
    await page.getByLabel('Tenant').selectOption('greenbank');
    await banner.waitFor();
    await button(page, 'Revoke').click();
    await page.getByRole('dialog').getByText('its webhooks are disabled').waitFor();
    await confirm(page, 'it has leaked');
    await page.keyboard.press('Escape');
    await page.getByRole('cell', { name: 'Revoked' }).waitFor();
    assert.equal(await banner.count(), 0);
    await hub.eventually('the key is rejected', async () => await statusWith(hub, key) === 401);
    assert.ok(!sent.join().includes(key));
    await done();
  });

  test('after a leak, a tenant’s operator finds all that a key did by its name or id, and stops what it left behind', async () => {
    const hub = hubOf();
    const { page, done } = await open('/keys', { origin: hub.origin, name: 'gita' });
    const key = await issue(page, 'till'), id = key.slice(0, 12);
    await page.keyboard.press('Escape');
    await hub.approve('a key for till');
    await hub.eventually('the key works', async () => await statusWith(hub, key) === 200);
    await webhook(hub, 200, key);
    await pay(hub, '8.41');
    const paid = await pay(hub, '8.42', key);
    await pay(hub, '8.43', key, { executeAt: new Date(Date.now() + 86_400_000).toISOString() });
    await pay(hub, '8.44', key, { to: { type: 'MSISDN', id: '27713803912', institution: 'bluebank' } });
    await hub.eventually('it is refunded', () => hub.call('POST', `/v1/payments/${paid.id}/refunds`, { amount: '1.45' }, asClient(key)));
    const order = { holder: parties.from, counterparty: parties.to, variables: { amount: 250, firstDate: '2099-01-03', months: 12 } };
    await hub.call('POST', '/v1/processes/customer-standing-order/instances', order, asClient(key));
    assert.equal((await hub.send('/v1/payments?colour=red', { headers: asClient(key) })).status, 400);
    const count = async (query, user = 'gita') => (await hub.call('GET', '/api/v1/' + query, undefined, { 'X-Operator': user })).items.length;
    await hub.eventually('all is listed', async () => await count('transfers?createdBy=till&amount=8.44') && await count('transfers?createdBy=till&requests=true')
      && await count('rejections?caller=key:till'));
    assert.deepEqual([await count('transfers?amount=8.44', 'bheki'), await count('transfers?createdBy=till', 'bheki')], [1, 0]);

    for (const text of ['till', id]) {
      await visit(page, '/payments?amount=8.41');
      await page.getByRole('link', { name: '8.41' }).waitFor();
      await page.getByLabel('Amount').fill('');
      await page.getByLabel('API key or creator').fill(text);
      await page.getByRole('link', { name: '8.42' }).waitFor();
      await page.getByRole('link', { name: '8.41' }).waitFor({ state: 'detached' });
    }
    await fits(page, 'payments-of-key');
    await visit(page, '/search?q=till');
    await page.getByRole('link', { name: 'till', exact: true }).waitFor();
    await visit(page, '/');
    await visit(page, '/search?q=' + id);
    await page.getByRole('heading', { name: 'till', exact: true }).waitFor();
    const region = name => page.getByRole('region', { name, exact: true }), left = region('What continues without the key');
    for (const amount of ['8.42', '8.43', '8.44']) await region('Payments').getByRole('link', { name: amount }).waitFor();
    await region('Payments').getByRole('link', { name: '1.45' }).waitFor();
    await region('Requests to pay and refunds').getByText('None', { exact: true }).waitFor();
    await region('Rejected requests').getByText('colour').waitFor();
    await left.getByText('8.43 USD, scheduled').waitFor();
    await left.getByText('Webhook', { exact: true }).waitFor();
    await left.getByText('customer-standing-order, active').waitFor();
    assert.deepEqual(await offences(page), []);
    await fits(page, 'key');

    const french = await open(`/keys/${id}`, { origin: hub.origin, name: 'vera', route: inFrench });
    await french.page.getByRole('region', { name: 'Ce qui continue sans la clé' }).getByText('8,43 USD, programmé pour le').waitFor();
    assert.equal(await button(french.page, 'Tout arrêter').count(), 0);
    await fits(french.page, 'key-french');
    await french.done();

    await button(left, 'Stop all').click();
    await confirm(page, 'the key of till has leaked', 'Pending approval');
    await page.keyboard.press('Escape');
    await hub.approve('the key of till has leaked');
    await left.getByText('No webhook, batch, agreement or waiting payment is left.').waitFor();
    await region('Webhooks').getByText('Disabled').waitFor();
    await hub.eventually('the payment is cancelled', () => count('transfers?amount=8.43&state=ABORTED'));
    await visit(page, '/actions');
    await page.getByRole('row', { name: 'the key of till has leaked' }).getByRole('link').first().click();
    await page.getByText('The agreement is cancelled. Payments that it has started continue.').waitFor();
    await fits(page, 'key-stopped');
    await done();
  });
}

function products(hubOf) {
  test('a payment shows each fee and started payment under its product, in both languages', async () => {
    const hub = hubOf(), { id } = await pay(hub, '100.00');
    await hub.eventually('the gift is started', async () => (await hub.call('GET', `/api/v1/transfers/${id}`)).products.some(p => p.started));
    for (const [route, title, fee, gift] of [
      [undefined, 'Products', /^Fee of \d\.\d\d USD, paid by the payer$/, 'Payment of 0.50 USD'],
      [inFrench, 'Produits', /^Frais de \d,\d\d\sUSD, à la charge du payeur$/, 'Paiement de 0,50 USD'],
    ]) {
      const { page, done } = await open(`/payments/${id}`, { origin: hub.origin, name: 'vera', route });
      const product = name => page.getByRole('region', { name: title }).getByRole('listitem').filter({ hasText: name });
      await product('demo-tariff').getByText(fee).waitFor();
      await fits(page, title);
      await product('gift').getByRole('link', { name: gift }).click();
      await page.getByRole('heading', { name: /^0[.,]50 USD/ }).waitFor();
      await done();
    }
  });
}

/** hubOf returns a hub with productsOfGreenbank, once it runs. */
export function staff(hubOf) {
  deliveries(hubOf);
  keys(hubOf);
  products(hubOf);
}
