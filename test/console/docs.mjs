// The API reference at /docs.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { offences, open } from './browser.mjs';
import { origin } from './hub.mjs';

export function docs() {
  test('the API reference opens /v1, shows the other APIs and sends a request, all on its own origin', async () => {
    const origins = new Set();
    const s = await open('/../docs', { route: context => context.on('request', r => origins.add(new URL(r.url()).origin)) });
    await s.page.getByRole('cell', { name: '254700990005' }).waitFor();
    await s.page.locator('[data-path="/v1/payments/check"]').waitFor();
    assert.deepEqual(await offences(s.page), []);
    await s.page.getByRole('link', { name: 'Channel API' }).click();
    await s.page.locator('[data-path="/channel/transfer"]').click();
    await s.page.getByText('Platform-TenantId').first().waitFor();
    await s.page.getByRole('link', { name: 'Operations API' }).click();
    await s.page.locator('[data-path="/api/v1/cluster"]').click();
    await s.page.getByRole('button', { name: 'Try it out' }).click();
    await s.page.getByRole('button', { name: 'Execute' }).click();
    await s.page.locator('.live-responses-table').getByText('"partitionsCount"').waitFor();
    assert.deepEqual(await offences(s.page), []);
    assert.deepEqual([...origins], [origin]);
    await s.done();
  });
}
