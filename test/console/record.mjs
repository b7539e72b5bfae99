// The payment page's refunds, callbacks and journal, and the payments list.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { test } from 'node:test';
import { confirm } from './acts.mjs';
import { open, visit } from './browser.mjs';
import { call, eventually, paid } from './hub.mjs';

/** Approves the pending refund of a payment as a second operator. */
export async function approveRefund(id) {
  const { action } = await eventually('the refund is pending', async () => (await call('GET', `/api/v1/transfers/${id}`)).actions.find(a => a.state === 'WAITING'));
  await call('POST', `/api/v1/actions/${action.id}/approve`, { reason: 'checked' }, { 'X-Operator': 'grace' });
  await eventually('the refund has ended', async () => (await call('GET', `/api/v1/transfers/${id}`)).actions.every(a => a.state === 'DONE'));
}

/** Starts a callback receiver that fails the first request. */
export async function receiver() {
  let requests = 0;
  const server = createServer((_, response) => response.writeHead(requests++ ? 204 : 503, { Connection: 'close' }).end()).listen(0, '127.0.0.1').unref();
  await once(server, 'listening');
  return `http://127.0.0.1:${server.address().port}/payments`;
}

export function record() {
  test('a payment is refunded in two parts, and then offers no further refund', async () => {
    const { transactionId: id } = await paid({ amount: '9.00' });
    const s = await open(`/payments/${id}`, { name: 'ada' });
    const button = s.page.getByRole('button', { name: 'Refund', exact: true });
    for (const [offered, amount, badge] of [['9.00', '2.50', 'Partially refunded'], ['6.50', '6.50', 'Refunded']]) {
      await button.click();
      assert.equal(await s.page.getByLabel('Amount').inputValue(), offered);
      await s.page.getByLabel('Amount').fill(amount);
      await confirm(s.page, 'goods returned', 'Pending approval');
      await s.page.keyboard.press('Escape');
      await approveRefund(id);
      await s.page.getByText(badge, { exact: true }).waitFor();
    }
    assert.equal(await button.count(), 0);
    await s.page.getByText('9.00 USD was refunded to the payer.').waitFor();
    await s.page.getByRole('listitem').filter({ hasText: 'green-1 has 2.50 USD' }).getByText('Original payer').waitFor();
    assert.match(await s.page.getByRole('table', { name: 'Actions' }).innerText(), /Refund\s+2\.50 USD/);
    const refunds = s.page.getByRole('table', { name: 'Refunds' });
    assert.match(await refunds.innerText(), /Paid\s+2\.50 USD[^]*Paid\s+6\.50 USD/);
    await refunds.getByRole('link').first().click();
    await s.page.getByRole('link', { name: id }).waitFor();
    await visit(s.page, '/payments?amount=9.00');
    await s.page.getByRole('row').getByText('Refunded', { exact: true }).waitFor();
    await s.done();
  });

  test('a payment shows the caller’s id, each callback attempt, its journal and its legs', async () => {
    const url = await receiver();
    const { transactionId: id } = await paid({ amount: '1.11', headers: { 'X-CorrelationID': 'order-7731', 'X-CallbackURL': url + '?token=hidden' } });
    const s = await open(`/payments/${id}`);
    await s.page.getByText('order-7731', { exact: true }).waitFor();
    const callbacks = s.page.getByRole('region', { name: 'Callbacks' });
    await callbacks.getByText(url, { exact: true }).waitFor();
    await callbacks.getByRole('listitem').getByText('Delivered').waitFor();
    assert.match(await callbacks.getByRole('listitem').first().innerText(), /503/);
    await s.page.locator('summary', { hasText: 'Journal' }).click();
    assert.match(await s.page.getByRole('table', { name: 'Journal' }).innerText(), /Hub entry terms[^]*Money task reserve[^]*Result of entry[^]*Money task book[^]*Flow ended/);
    assert.match(await s.page.getByRole('table', { name: 'Debits and credits' }).innerText(),
      /Payer\s+Debit 1\.11 USD\s+greenbank\s+green-1\s+Posted[^]*:book[^]*Payee\s+Credit 1\.11 USD\s+bluebank\s+blue-1\s+Posted[^]*:credit/);
    await s.done();
  });

  test('the payments list shows local times, and its filters start empty', async () => {
    const { transactionId, startedAt } = await paid({ amount: '1.12' });
    const s = await open('/payments', { timezoneId: 'Africa/Nairobi' });
    const row = s.page.getByRole('row').filter({ has: s.page.locator(`a[href$="${transactionId}"]`) });
    assert.equal(await row.locator('time').innerText(), new Date(startedAt + 3 * 3600_000).toISOString().slice(0, 19).replace('T', ' '));
    await s.page.getByRole('columnheader', { name: 'Started (UTC+3)' }).waitFor();
    assert.equal(await s.page.locator('main input[placeholder]').count(), 0);
    await s.done();
  });
}
