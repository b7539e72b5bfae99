// A file of payments, from its first row to its result.
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { confirm } from './acts.mjs';
import { fits, open, visit } from './browser.mjs';
import { approve, call, eventually, send } from './hub.mjs';

/** Has a file paid whose rows go to these phone numbers, and gives the batch's id. */
export async function batch(name, payees, tenant = 'greenbank', amount = '1.05') {
  const form = new FormData();
  const rows = payees.map((payee, i) => `row-${i + 1},msisdn,27710101999,msisdn,${payee},${amount},USD`);
  form.append('data', new Blob([['request_id,payer_identifier_type,payer_identifier,payee_identifier_type,payee_identifier,amount,currency', ...rows].join('\n')]), name);
  const r = await send('/batchtransactions', { method: 'POST', body: form, headers: { 'Platform-TenantId': tenant, 'X-CorrelationID': name, 'X-PayeeDFSP-ID': 'bluebank' } });
  if (r.status === 429) return new Promise(later => setTimeout(later, 200)).then(() => batch(name, payees, tenant, amount));
  assert.equal(r.status, 202, await r.clone().text());
  return (await r.json()).PollingPath.split('/').pop();
}

export function batches() {
  test('a file is followed to its end, what was not paid stands first, the result is downloaded, and a file that was sent twice is cancelled', async () => {
    const twice = await batch('wages-june-again.csv', ['27713803912'], 'redbank'); // whose payments wait
    const s = await open('/batches');
    const id = await batch('wages-june.csv', ['27713803912', '27719999999', '27713803912'], 'greenbank', '1.06'); // May's wage would be a duplicate
    await s.page.getByRole('link', { name: 'wages-june.csv' }).click(); // without loading again
    await s.page.getByText('3 of 3').waitFor();
    await s.page.getByText('2.12 of 3.18 USD').waitFor();
    await s.page.getByRole('form', { name: 'Failed rows' }).getByRole('link').waitFor();
    await eventually('every row is listed', async () => await s.page.getByRole('table', { name: 'Payments' }).getByRole('link').count() === 3);
    const [download] = await Promise.all([s.page.waitForEvent('download'), s.page.getByRole('link', { name: 'Download results' }).click()]);
    assert.match(await readFile(await download.path(), 'utf8'), /\n2,row-2,.*,ABORTED,/);
    const [{ transactionId }] = (await call('GET', `/api/v1/transfers?batchId=${id}&state=COMMITTED`)).items;
    await call('POST', `/api/v1/transfers/${transactionId}/refund`, { reason: 'paid twice in June' });
    await approve('paid twice in June');
    await s.page.getByText('1 (1.06 USD)').waitFor();
    await fits(s.page, 'refunded-row');
    await s.page.getByRole('form', { name: 'Failed rows' }).getByRole('link').click();
    await s.page.getByRole('link', { name: 'row 2', exact: true }).click();
    await s.page.waitForURL(`**/batches/${id}`);
    await visit(s.page, `/batches/${twice}`);
    await s.page.getByRole('button', { name: 'Cancel batch' }).click();
    await s.page.getByText('rows that have not started are not paid').waitFor();
    await confirm(s.page, 'sent twice');
    await s.page.getByText('May still be paid: 1.').waitFor(); // the row's flow has no money tasks, so it runs on
    await s.done();
  });
}
