// A payroll without a terminal: ada prepares it, and grace approves it.
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { act } from './acts.mjs';
import { fits, open, visit } from './browser.mjs';
import { call } from './hub.mjs';

const wages = (second = '27719999999', amount = '3.12') => `w1,msisdn,27710101999,msisdn,27713803912,Thandi Mokoena,bluebank,,3.11,USD,July
w2,msisdn,27710101999,msisdn,${second},Sipho Dlamini,bluebank,,${amount},USD,July
w3,msisdn,27710101999,msisdn,254700000111,Wanjiru Kamau,simrail,,3.13,USD,July`;

async function download(page, name) {
  const [file] = await Promise.all([page.waitForEvent('download'), page.getByRole('link', { name }).click()]);
  return readFile(await file.path(), 'utf8');
}

async function upload(page, text) {
  await page.getByLabel('Tenant').selectOption('greenbank');
  await page.getByLabel('File').setInputFiles({ name: 'wages-july.csv', mimeType: 'text/csv', buffer: Buffer.from(text) });
  await page.getByRole('button', { name: 'Upload' }).click();
}

export function payroll() {
  test('two users pay a payroll, correct its failed row, and discard a second copy', async () => {
    const maker = await open('/batches', { name: 'ada', allow: /400|409/ }), checker = await open('/batches', { name: 'grace' });
    const [ada, grace] = [maker.page, checker.page];
    const template = await download(ada, 'Download template');
    await upload(ada, template + wages(undefined, 'three'));
    await ada.getByRole('alert').getByText('line 3, amount').waitFor();
    await fits(ada, 'upload');
    await upload(ada, template + wages());
    await ada.getByRole('row', { name: 'Sipho' }).getByText('No account has this number').waitFor();
    const first = ada.url();
    await act(ada, 'Pay', 'wages for July', 'Pending approval');
    await ada.getByRole('button', { name: 'Approve' }).click();
    await ada.getByLabel('Reason', { exact: true }).fill('my own');
    await ada.keyboard.press('Enter');
    await ada.getByText('cannot also approve it').waitFor();
    await ada.keyboard.press('Escape');

    const waiting = grace.getByRole('table', { name: 'Waiting for a decision' }).getByRole('link', { name: 'wages-july.csv' });
    await waiting.waitFor();
    await fits(grace, 'batches');
    await waiting.click();
    await grace.getByText('currently 6.23 USD + 3.13 USD').waitFor();
    await fits(grace, 'preview');
    await act(grace, 'Approve', 'checked');

    await ada.getByText('6.24 of 9.36 USD').waitFor();
    await ada.getByRole('textbox', { name: 'Payee' }).fill('27713803912');
    await fits(ada, 'failed-rows');
    await ada.getByRole('button', { name: 'Retry selected rows' }).click();
    await act(ada, 'Pay', 'a mistyped number', 'Pending approval');
    await visit(grace, '/actions?state=WAITING');
    await grace.getByRole('row', { name: 'a mistyped number' }).getByRole('link').click();
    await grace.getByText('currently 3.12 USD').waitFor();
    await grace.getByRole('row', { name: /Sipho Dlamini 27713803912/ }).waitFor();
    await fits(grace, 'batch-approval');
    await act(grace, 'Approve', 'checked');
    await ada.getByText('3.12 of 3.12 USD').waitFor();
    assert.match(await download(ada, 'Download results'), /\n2,w2,.*27713803912.*,COMMITTED,/);
    await visit(ada, '/search?q=' + first.split('/').pop());
    await ada.getByRole('link', { name: 'Retried in another batch' }).waitFor();

    await visit(ada, '/batches');
    await upload(ada, template + wages('27713803912'));
    await ada.getByRole('row', { name: 'Sipho' }).getByText('Duplicate').waitFor();
    await fits(ada, 'duplicates');
    await ada.getByRole('button', { name: 'Discard' }).click();
    await ada.getByRole('dialog').getByRole('button', { name: 'Discard' }).click();
    await ada.getByText('Cancelled', { exact: true }).waitFor();
    assert.equal((await call('GET', '/api/v1/transfers?amount=3.12&state=COMMITTED')).items.length, 1);
    await maker.done();
    await checker.done();
  });
}
