// Sums of money: a reconciliation run, and the overview's volume.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { open } from './browser.mjs';
import { call, eventually, paid } from './hub.mjs';

export function totals() {
  test('a day is reconciled with a statement, and its break is shown', async () => {
    const payment = await paid({ amount: '1.23' });
    const s = await open('/reconciliations', { name: 'amina' });
    await s.page.getByLabel('Tenant').fill('greenbank');
    await s.page.getByLabel('Day').fill(new Date(payment.startedAt).toISOString().slice(0, 10));
    await s.page.getByLabel('Statement').setInputFiles({ name: 'day.csv', mimeType: 'text/csv', buffer: Buffer.from(`id,amount,currency\n${payment.transactionId},1.32,USD\n`) });
    await s.page.getByLabel('Dry run').check();
    await s.page.getByRole('button', { name: 'Reconcile' }).click();
    const row = s.page.getByRole('table', { name: 'Breaks' }).getByRole('row').filter({ hasText: 'Different amount' });
    assert.match(await row.innerText(), /1\.23 USD\s+1\.32 USD/);
    await row.getByRole('link', { name: payment.transactionId }).click();
    await s.page.waitForURL(`**/payments/${payment.transactionId}`);
    await s.done();
  });

  test('the overview shows the totals of the chosen period', async () => {
    await paid({ amount: '2.34' });
    const s = await open('/');
    await s.page.getByLabel('Period').selectOption('7d');
    await s.page.waitForURL('**period=7d');
    await eventually('the page shows the totals of the API', async () => {
      const { total, points } = (await call('GET', '/api/v1/overview?period=7d')).volumes;
      const { committed } = total.currencies.find(c => c.currency === 'USD');
      const text = (await s.page.getByRole('table', { name: 'Volume' }).innerText()).replaceAll(',', '');
      return text.includes(`${committed.amount} (${committed.count})`) && await s.page.getByRole('img', { name: /failed$/ }).locator('g').count() === Math.min(4, points.length); // all are new
    });
    await eventually('all charts have axes', async () => await s.page.locator('figure:has(> .y):has(> .x)').count() === 4);
    await s.done();
  });
}
