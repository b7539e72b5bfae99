// Logs three users in through Keycloak's page, and refunds a payment in the console.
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

/** Presses an action's button, gives a reason and waits for the action's state. */
async function act(page, button, state) {
  await page.getByRole('button', { name: button, exact: true }).click();
  await page.getByRole('dialog').getByLabel('Reason', { exact: true }).fill('paid twice');
  await page.keyboard.press('Enter');
  await page.getByRole('status').getByText(state).first().waitFor();
}

try {
  const [maker, checker, reader] = [await login('maker'), await login('checker'), await login('reader')];
  const me = (await call(maker, 'GET', '/v2/authentication/me')).body;
  assert.deepEqual([me.username, me.displayName, me.roles], ['maker', 'Maker Test', ['operator']]);
  assert.doesNotMatch(await reader.innerText('body'), /27710101999/);

  const refund = `/api/v1/transfers/${payment}/refund`;
  assert.equal((await call(reader, 'POST', refund)).status, 403);
  await act(maker, 'Refund', 'Pending approval');
  const action = await maker.getByRole('link', { name: 'View action' }).getAttribute('href');
  await maker.keyboard.press('Escape');
  await checker.goto(origin + action);
  await checker.getByRole('button', { name: 'Approve' }).waitFor();
  const approve = `${action.replace('/console', '/api/v1')}/approve`;
  assert.equal((await call(reader, 'POST', approve)).status, 403);
  assert.equal((await call(maker, 'POST', approve)).status, 403);
  await act(checker, 'Approve', /Completed|In progress/);

  await reader.goto(deviceURL);
  await reader.click('#kc-login'); // the consent

  await maker.getByRole('button', { name: 'Sign out' }).click();
  await maker.getByRole('button', { name: 'Sign in' }).click();
  await maker.waitForSelector('#password');
} finally {
  await browser.close();
}
