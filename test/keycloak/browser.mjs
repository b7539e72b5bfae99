// Logs three users in through Keycloak's page, and refunds a payment from the console's origin.
// Arguments: the hub's origin, a payment's id, and the address that confirms a device login.
import assert from 'node:assert/strict';
import { createRequire } from 'node:module';

const { chromium } = createRequire(import.meta.url)('playwright-core'); // require honours NODE_PATH
const [origin, payment, deviceURL] = process.argv.slice(2);
const flags = ['--disable-gpu', '--disable-quic', '--no-first-run', '--disable-background-networking', '--disable-component-update', '--disable-sync'];
if (process.getuid?.() === 0) flags.push('--no-sandbox');
const browser = await chromium.launch({ executablePath: process.env.CHROMIUM, args: flags });

async function login(name) {
  const page = await (await browser.newContext()).newPage();
  page.setDefaultTimeout(120_000);
  await page.goto(`${origin}/console/payments/${payment}`);
  await page.fill('#username', name);
  await page.fill('#password', 'secret');
  await page.click('#kc-login');
  await page.waitForURL(`${origin}/console/payments/${payment}`);
  await page.getByText('12.34').first().waitFor();
  assert.equal(await page.evaluate(() => document.cookie.includes('payhub-session')), false);
  return page;
}

function call(page, method, path) {
  return page.evaluate(async ([method, path]) => {
    const body = method === 'POST' ? '{"reason":"paid twice"}' : undefined;
    const response = await fetch(path, { method, body, headers: { 'Content-Type': 'application/json' } });
    return { status: response.status, body: await response.json().catch(() => null) };
  }, [method, path]);
}

try {
  const [maker, checker, reader] = [await login('maker'), await login('checker'), await login('reader')];
  const me = (await call(maker, 'GET', '/v2/authentication/me')).body;
  assert.deepEqual([me.username, me.displayName, me.roles], ['maker', 'Maker Test', ['operator']]);
  assert.doesNotMatch(await reader.innerText('body'), /27710101999/);

  const refund = `/api/v1/transfers/${payment}/refund`;
  assert.equal((await call(reader, 'POST', refund)).status, 403);
  const requested = await call(maker, 'POST', refund);
  assert.equal(requested.body.state, 'WAITING');
  const approve = `/api/v1/actions/${requested.body.action.id}/approve`;
  assert.equal((await call(reader, 'POST', approve)).status, 403);
  assert.equal((await call(maker, 'POST', approve)).status, 403);
  assert.equal((await call(checker, 'POST', approve)).body.approval.by, 'checker');

  await reader.goto(deviceURL);
  await reader.click('#kc-login'); // the consent

  assert.equal((await call(maker, 'POST', '/auth/logout')).status, 204);
  await maker.goto(`${origin}/console/`);
  await maker.waitForSelector('#password');
} finally {
  await browser.close();
}
