// The console's side of login. The server's responses are mocked.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { open } from './browser.mjs';
import { origin } from './hub.mjs';

export const user = { username: 'amina', displayName: 'Amina Diallo', roles: ['operator'], tenants: [{ tenantId: 'greenbank' }], canLogout: true };
const loginPage = context => context.route('**/auth/login?*', r => r.fulfill({ contentType: 'text/html', body: '<link rel="icon" href="data:,"><h1>Login</h1>' }));

export function login() {
  test('the user is shown, and signing out clears the page', async () => {
    const requests = [];
    const s = await open('/payments', {
      name: 'ada',
      async route(context) {
        await loginPage(context);
        await context.route('**/v2/authentication/me', r => r.fulfill({ json: user }));
        await context.route('**/auth/logout', r => { requests.push([r.request().method(), r.request().headers()['x-operator']]); return r.fulfill({ status: 204 }); });
      },
    });
    assert.match(await s.page.getByText('Amina Diallo').getAttribute('title'), /amina\nRoles: operator\nTenants: greenbank/);
    await s.page.getByRole('button', { name: 'Sign out' }).click();
    await s.page.getByRole('heading', { name: 'You are signed out' }).waitFor();
    assert.deepEqual(requests, [['POST', undefined]]);
    assert.equal(await s.page.getByRole('table').count(), 0);
    await s.page.getByRole('button', { name: 'Sign in' }).click();
    await s.page.waitForURL(`${origin}/auth/login?return=%2Fconsole%2Fpayments`);
    await s.done();
  });

  test('polls of an idle user are marked, and the end of the session clears the page', async () => {
    const s = await open('/workers', { allow: /status of 401/, route: context => context.route('**/v2/authentication/me', r => r.fulfill({ json: user })) });
    await s.page.getByText('Amina Diallo').waitFor();
    await s.context.route('**/api/**', r => (r.request().headers()['x-user-idle'] ? r.fulfill({ status: 401, json: { error: 'the session has ended' } }) : r.continue()));
    await s.context.clock.setFixedTime(Date.now() + 3600_000);
    await s.page.getByRole('heading', { name: 'You are signed out' }).waitFor();
    await s.done();
  });

  test('a 401 leads to the login once, and does not loop', async () => {
    const route = context => Promise.all([loginPage(context), context.route('**/v2/authentication/me', r => r.fulfill({ status: 404, json: {} }))]);
    const s = await open('/workers', { allow: /status of 401/, route });
    await s.context.clock.setFixedTime(Date.now());
    await s.page.getByRole('heading', { name: 'Workers' }).waitFor();
    assert.equal(await s.page.getByRole('button', { name: 'Sign out' }).count(), 0);
    await s.page.evaluate(() => history.replaceState(null, '', '/console/payments?state=ABORTED'));
    await s.context.route('**/api/**', r => r.fulfill({ status: 401, json: { error: 'the session has expired' } }));
    await s.page.evaluate(() => dispatchEvent(new PopStateEvent('popstate'))).catch(() => {}); // a poll may have redirected already
    await s.page.waitForURL(`${origin}/auth/login?return=%2Fconsole%2Fpayments%3Fstate%3DABORTED`);
    await s.page.goto(`${origin}/console/payments`);
    await s.page.getByRole('alert').getByRole('button', { name: 'Sign in' }).waitFor();
    assert.equal(s.page.url(), `${origin}/console/payments`);
    await s.done();
  });
}
