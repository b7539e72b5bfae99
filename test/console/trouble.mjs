// What an operator sees when something is wrong between the page and payhub.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { open } from './browser.mjs';

const failed = /Failed to load resource|ERR_INTERNET_DISCONNECTED/;

export function trouble() {
  test('a lost connection is said, and what was there stays', async () => {
    const s = await open('/payments', { allow: failed });
    await s.page.getByRole('table').first().waitFor();
    await s.context.setOffline(true);
    await s.page.getByRole('alert').getByText('payhub is not responding.').waitFor();
    await s.page.getByRole('table').first().waitFor();
    await s.context.setOffline(false);
    await s.page.getByRole('alert').waitFor({ state: 'detached' });
    await s.done();
  });

  test('a slow response is shown although changes keep coming', async () => {
    let reconnections = 0, release;
    const released = new Promise(resolve => { release = resolve; });
    const dropped = [];
    const s = await open('/incidents', {
      route: async c => {
        c.on('requestfailed', r => { if (r.url().includes('/api/v1/incidents')) dropped.push(r.url()); });
        await c.route('**/api/v1/incidents*', r => released.then(() => r.continue()).catch(() => {}));
        await c.route('**/api/v1/events', r => {
          if (++reconnections === 3) return release();
          return r.fulfill({ contentType: 'text/event-stream', body: 'event: reset\ndata: {}\n\n' });
        });
      },
    });
    await released;
    await s.page.locator('main [aria-busy]').first().waitFor();
    assert.deepEqual(dropped, []);
    await s.done();
  });

  test('an answer that failed says why, and can be asked for again', async () => {
    let held; // what the page asks from then on, also by itself, is answered after the button was pressed
    const s = await open('/workers', {
      allow: failed, route: c => c.route('**/api/v1/job-types', async r => {
        if (!held) return r.fulfill({ status: 503, json: { error: 'this takes too long', cure: 'try again' } });
        await held;
        return r.continue().catch(() => {}); // an earlier one may be given up
      }),
    });
    await s.page.getByRole('alert').getByText('this takes too long').waitFor();
    let answer;
    held = new Promise(resolve => { answer = resolve; });
    await s.page.getByRole('button', { name: 'Try again' }).click();
    answer();
    await s.page.getByRole('table').first().waitFor();
    await s.done();
  });
}
