// The tour of the console on a hub with a login: each role gets only the pages and buttons that payhub allows it.
import assert from 'node:assert/strict';
import { generateKeyPairSync, randomUUID, sign } from 'node:crypto';
import { createServer } from 'node:http';
import { text as bodyOf } from 'node:stream/consumers';
import { after, before, describe, test } from 'node:test';
import { fits, offences, open, visit } from './browser.mjs';

const keys = generateKeyPairSync('ec', { namedCurve: 'P-256' });
let issuer, hub, payment, nextUser;

/** A user's name is also its only group. */
function token(user, claims) {
  const encoded = value => Buffer.from(JSON.stringify(value)).toString('base64url');
  const now = Math.floor(Date.now() / 1000);
  const body = { iss: issuer, aud: 'payhub', sub: user, preferred_username: user, groups: [user], iat: now, exp: now + 3600, ...claims };
  const text = `${encoded({ alg: 'ES256', kid: 'k' })}.${encoded(body)}`;
  return `${text}.${sign('sha256', Buffer.from(text), { key: keys.privateKey, dsaEncoding: 'ieee-p1363' }).toString('base64url')}`;
}

/** An identity provider that signs nextUser in at once. It also receives the webhook. */
const provider = createServer(async (r, w) => {
  const { pathname, searchParams: query } = new URL(r.url, issuer);
  if (pathname === '/authorize') {
    const code = JSON.stringify([nextUser, query.get('nonce')]);
    return w.writeHead(302, { Location: `${query.get('redirect_uri')}?${new URLSearchParams({ code, state: query.get('state') })}` }).end();
  }
  let json = { issuer, jwks_uri: issuer + '/keys', authorization_endpoint: issuer + '/authorize', token_endpoint: issuer + '/token', id_token_signing_alg_values_supported: ['ES256'] };
  if (pathname === '/keys') json = { keys: [{ ...keys.publicKey.export({ format: 'jwk' }), kid: 'k', alg: 'ES256', use: 'sig' }] };
  if (pathname === '/token') {
    const [user, nonce] = JSON.parse(new URLSearchParams(await bodyOf(r)).get('code'));
    json = { token_type: 'Bearer', expires_in: 3600, access_token: token(user), id_token: token(user, { aud: 'console', nonce }) };
  }
  w.writeHead(200, { 'Content-Type': 'application/json' }).end(JSON.stringify(json));
});

const as = user => ({ Authorization: 'Bearer ' + token(user), 'Platform-TenantId': 'greenbank', 'Idempotency-Key': randomUUID() });

async function start() {
  await new Promise(listening => provider.listen(0, '127.0.0.1', listening).unref());
  issuer = `http://127.0.0.1:${provider.address().port}`;
  const roles = [...['operator', 'approver', 'payment-client'].map(role => ({ role, groups: [role] })), { role: 'viewer', groups: ['viewer'], tenants: ['greenbank'] }];
  const security = {
    mode: 'oidc', roles: JSON.stringify(roles), 'oidc.issuer': issuer, 'oidc.audience': 'payhub',
    'oidc.clientId': 'console', 'oidc.clientSecret': 'secret', 'oidc.sessionKey': 'k'.repeat(32),
  };
  hub = await import('./hub.mjs?' + new URLSearchParams({ security: JSON.stringify(security) }));
  await hub.call('POST', '/v1/webhooks', { url: issuer + '/shop', types: ['payment.committed'] }, as('payment-client'));
  const order = { from: { type: 'MSISDN', id: '27710101999' }, to: { type: 'ACCOUNT_ID', id: 'green-shop', institution: 'greenbank' }, amount: '12.34', currency: 'USD' };
  payment = (await hub.call('POST', '/v1/payments', order, as('payment-client'))).id;
  await hub.eventually('it is paid', async () => (await hub.call('GET', `/api/v1/transfers/${payment}`, undefined, as('operator'))).state === 'COMMITTED');
  await hub.call('POST', `/api/v1/transfers/${payment}/refund`, { reason: 'goods returned' }, as('operator'));
}

/** Signs in, and opens each page of the menu. Any denied request is an error in the browser's console, which done() reports. */
async function tour(user) {
  nextUser = user;
  const s = await open('/../auth/login?return=%2Fconsole%2F', { origin: hub.origin });
  const { page } = s, menu = page.getByRole('navigation', { name: 'Menu' }), buttons = new Set(), pending = new Set();
  page.on('request', r => r.url().endsWith('/events') || pending.add(r));
  for (const end of ['requestfinished', 'requestfailed']) page.on(end, r => pending.delete(r));
  await page.getByRole('button', { name: 'Sign out' }).waitFor();
  await menu.getByRole('link', { name: 'Make a payment' }).waitFor({ state: 'detached' });
  const paths = await menu.getByRole('link').evaluateAll(links => links.map(a => a.pathname.replace('/console', '')));
  const { items: [{ action }] } = await hub.call('GET', '/api/v1/actions', undefined, as('operator'));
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
  assert.equal(await row.getByRole('button').count(), 0);
  return row.locator('pre').innerText();
}

export function secured() {
  describe('on a hub with a login', () => {
    before(start);
    after(() => hub.stop());

    test('an operator can act, cannot approve, and reads deliveries in clear', async () => {
      const { page, done, paths, changes } = await tour('operator');
      assert.ok(paths.includes('/accounts') && paths.includes('/cluster'));
      assert.deepEqual(changes, ['Reject', 'Refund', 'Correct', 'Upload', 'Reconcile', 'Pause', 'Fund']);
      assert.match(await deliveryOf(page), /27710101999/);
      assert.deepEqual(await offences(page), []);
      await visit(page, '/pay');
      await page.getByText('Your roles do not include this page.').waitFor();
      await done();
    });

    test('an approver can only approve and reject', async () => {
      const { done, paths, changes } = await tour('approver');
      assert.deepEqual([paths.includes('/accounts'), changes], [false, ['Approve', 'Reject']]);
      await done();
    });

    test('a viewer of one tenant gets no button, and no personal data', async () => {
      const { page, done, paths, changes } = await tour('viewer');
      assert.deepEqual([paths.includes('/accounts'), paths.includes('/cluster'), changes], [false, false, []]);
      assert.doesNotMatch(await deliveryOf(page), /27710101999|green-shop|Green/);
      await fits(page, 'viewer');
      await done();
    });

    test('an operator issues an API key that only its browser knows, and revokes it', async () => {
      nextUser = 'operator';
      const { page, done } = await open('/../auth/login?return=%2Fconsole%2Fkeys', { origin: hub.origin });
      const sent = [];
      page.on('request', r => sent.push(r.postData()));
      await page.getByLabel('Name of a new client').fill('shop');
      await page.getByRole('button', { name: 'Issue a key' }).click();
      const dialog = page.getByRole('dialog');
      await dialog.getByLabel('Accounts').fill('ACCOUNT_ID/green-shop');
      await dialog.getByText('1 of the accounts of greenbank').waitFor();
      await dialog.getByLabel('Reason', { exact: true }).fill('a new shop');
      await dialog.locator('button[type=submit]').click();
      await dialog.getByText('A second operator must approve this').waitFor();
      await page.keyboard.press('Escape');
      const key = await page.getByText(/^phk_\w{35}$/).innerText();
      assert.ok(!sent.join().includes(key));

      const { items: [{ action }] } = await hub.eventually('the request is listed', async () => {
        const list = await hub.call('GET', '/api/v1/actions?kind=issue-key', undefined, as('approver'));
        return list.items.length && list;
      });
      await hub.call('POST', `/api/v1/actions/${action.id}/approve`, { reason: 'known' }, as('approver'));
      const status = async () => (await fetch(hub.origin + '/v1/payments', { headers: { Authorization: 'Bearer ' + key } })).status;
      await hub.eventually('the key works', async () => (await status()) === 200);
      await page.getByRole('button', { name: 'Rotate' }).waitFor();
      await fits(page, 'keys');
      await page.getByRole('button', { name: 'Revoke' }).click();
      await dialog.getByLabel('Reason', { exact: true }).fill('it has leaked');
      await dialog.locator('button[type=submit]').click();
      await hub.eventually('the key is rejected', async () => (await status()) === 401);
      await done();
    });
  });
}
