// A payroll without a terminal: ada prepares it, and grace approves it.
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { act } from './acts.mjs';
import { fits, open, visit } from './browser.mjs';
import { inFrench } from './facts.mjs';
import { approve, call, payhub } from './hub.mjs';

const wages = (second = '27719999999', amount = '3.12') => `w1,msisdn,27710101999,msisdn,27713803912,Thandi Mokoena,bluebank,,3.11,USD,July
w2,msisdn,27710101999,msisdn,${second},Sipho Dlamini,bluebank,,${amount},USD,July
w3,msisdn,27710101999,msisdn,254700000111,Sam Simulated,simrail,,3.13,USD,July`;

async function download(page, name) {
  const [file] = await Promise.all([page.waitForEvent('download'), page.getByRole('link', { name }).click()]);
  return readFile(await file.path(), 'utf8');
}

async function upload(page, text, name = 'wages-july.csv', tenant = 'greenbank') {
  await page.getByLabel('Tenant').selectOption(tenant);
  await page.getByLabel('File', { exact: true }).setInputFiles({ name, mimeType: 'text/csv', buffer: Buffer.from(text) });
  await page.getByRole('button', { name: 'Upload' }).click();
}

const staff = rows => `Tumaini Microfinance\nStaff No,Name,Phone,Gross,Net Pay\n${rows}`;
const november = staff(`E1,Wanjiru Kamau,0712000111,3000,2500
E2,Baraka Mwangi,712000112,2200,1800
E3,Achieng Otieno,0712000999,2000,1650
E4,Peter Kiprop,0712000114,1700,1400
,Total,,8900,7350`);
const december = staff(`E1,Wanjiru Kamau,0712000111,3000,25000
E3,Achieng Otieno,0712000999,2000,1700
E5,Halima Yusuf,0712000115,1500,1234.50
E6,John Mutua,071200011,1100,900
E7,Mary Njeri,0712000117,1000,800
E8,Mary Njeri,+254 712 000 117,1000,800
E4,Peter Kiprop,0712000114,0,0`);

/** Opens the employer's account at kenbank, with 20,000 shillings. */
async function openEmployer() {
  const account = (...args) => payhub('account', ...args, '--tenant', 'kenbank', '--currency', 'KES', '--reason', 'an employer');
  await account('open', 'payroll', '--holder', 'Tumaini', '--alias', 'ACCOUNT_ID:payroll');
  await account('fund', 'payroll', '--amount', '20000', '--reference', 'opening');
  await approve('an employer');
}

const button = (page, name) => page.getByRole('button', { name, exact: true });

async function discard(page) {
  await button(page, 'Discard').click();
  await button(page.getByRole('dialog'), 'Discard').click();
  await page.getByText('Cancelled', { exact: true }).waitFor();
}

export function payroll() {
  test('a payroll in the employer’s own columns is paid, and both users see each mistake of the next one', async () => {
    await openEmployer();
    const maker = await open('/batches', { name: 'ada', allow: /400/ }), checker = await open('/batches', { name: 'grace' });
    const [ada, grace] = [maker.page, checker.page];
    const layout = ada.getByRole('form', { name: 'Layout of the file' });
    const column = (name, label) => layout.getByRole('combobox', { name, exact: true }).selectOption({ label });
    await upload(ada, november, 'november.csv', 'kenbank');
    await column('Name', 'Payee’s name');
    await column('Phone', 'Payee’s number or account');
    await column('Gross', 'Amount to pay'); // the wrong column
    await layout.getByRole('textbox', { name: 'Payer' }).fill('payroll');
    await layout.getByRole('textbox', { name: 'Currency' }).fill('KSH');
    await layout.getByRole('combobox', { name: 'Rail or institution' }).fill('wallets');
    await button(ada, 'Continue to the preview').click();
    await ada.getByRole('alert').getByText('currency is not a currency').waitFor();
    await fits(ada, 'layout');
    await layout.getByRole('textbox', { name: 'Currency' }).fill('KES');
    await button(ada, 'Continue to the preview').click();
    await ada.getByText('amounts are those of the column "Gross"').waitFor();
    await discard(ada);

    await visit(ada, '/batches');
    await upload(ada, november, 'november.csv', 'kenbank');
    await layout.getByText('are read as last time').click();
    await column('Gross', 'Do not read');
    await column('Net Pay', 'Amount to pay');
    await button(ada, 'Continue to the preview').click();
    await ada.getByText('No warnings').waitFor();
    await ada.getByRole('row', { name: /Baraka Mwangi 254712000112/ }).waitFor();
    await fits(ada, 'no-warnings');
    await act(ada, 'Pay', 'November', 'Pending approval');
    await approve('November');
    await ada.getByText('5,700.00 of 7,350.00 KES').waitFor();
    await ada.getByRole('textbox', { name: 'Payee' }).fill('0712000113');
    await button(ada, 'Retry selected rows').click();
    await ada.getByRole('row', { name: /254712000113.*Changed: the file had 254712000999/ }).waitFor();
    await act(ada, 'Pay', 'a mistyped wallet', 'Pending approval');
    await approve('a mistyped wallet');
    await ada.getByText('1,650.00 of 1,650.00 KES').waitFor();

    await visit(ada, '/batches');
    await upload(ada, december, 'december.csv', 'kenbank');
    await layout.getByText('are read as last time').waitFor();
    await fits(ada, 'layout-remembered');
    await button(ada, 'Continue to the preview').click();
    await act(ada, 'Pay duplicates too', 'December', 'Pending approval'); // Mary's second row copies her first.
    await fits(ada, 'mistakes');
    await visit(grace, '/actions?state=WAITING');
    await grace.getByRole('row', { name: 'December' }).getByRole('link').click();
    for (const page of [ada, grace]) {
      const summary = page.getByRole('region', { name: 'Before you pay' });
      for (const text of [
        'rail will reject: 2', 'just paid with another amount: 1', 'more than once: 2', 'a retry had to change: 1', 'New payees: 3',
        'cannot cover 29,634.50 KES: only 12,650.00 KES', 'no longer in it: 2', 'Line 9 of the file: Peter Kiprop',
      ]) await summary.getByText(text).waitFor();
      for (const name of [
        /Wanjiru.*Was just paid 2,500.00 KES/, /Achieng.*changed this number to 254712000113/, /Halima.*multiple of 1.00 KES/,
        /John.*must be a Kenyan number/, /Mary.*Same payee as row 5/,
      ]) await page.getByRole('row', { name }).waitFor();
    }
    await button(grace, 'Approve').click();
    for (const risk of ['Rows that the rail will reject', 'only 12,650.00 KES available', 'Payees that could not be checked: 6.']) {
      await grace.getByRole('dialog').getByRole('list', { name: 'Risks' }).getByText(risk).waitFor();
    }
    await grace.keyboard.press('Escape');
    await fits(grace, 'mistakes-approval');
    await grace.getByRole('button', { name: 'Show: Rows that the rail will reject' }).click();
    await grace.getByRole('row', { name: 'Wanjiru' }).waitFor({ state: 'detached' });
    await grace.getByRole('row', { name: 'Halima' }).waitFor();
    await act(grace, 'Reject', 'see the warnings', 'Rejected');
    await discard(ada);
    assert.equal((await call('GET', '/api/v1/transfers?tenant=kenbank&state=COMMITTED')).items.length, 4);
    await maker.done();
    await checker.done();
  });

  test('two users pay a payroll, correct its failed row, and discard a second copy', async () => {
    const maker = await open('/batches', { name: 'ada', allow: /400/ }), checker = await open('/batches', { name: 'grace' });
    const [ada, grace] = [maker.page, checker.page];
    const template = await download(ada, 'Download template');
    await upload(ada, template + wages(undefined, 'three'));
    await ada.getByRole('alert').getByText('line 3, amount').waitFor();
    await fits(ada, 'upload');
    const french = await open('/batches', { name: 'ada', allow: /400/, route: inFrench });
    await french.page.getByRole('form').getByRole('combobox').selectOption('greenbank');
    await french.page.getByLabel('Fichier', { exact: true }).setInputFiles({ name: 'paie.csv', mimeType: 'text/csv', buffer: Buffer.from(template + wages(undefined, 'three')) });
    await french.page.getByRole('button', { name: 'Téléverser' }).click();
    await french.page.getByRole('alert').getByText('Ligne 3, colonne « amount » : la valeur n’est pas valable.').waitFor();
    await french.done();
    await upload(ada, template + wages());
    await ada.getByRole('row', { name: 'Sipho' }).getByText('No account has this number').waitFor();
    await ada.getByRole('row', { name: /Thandi Mokoena.*Ben Blue.*The holder has another name/ }).waitFor();
    await ada.getByText('Payees: 1 matching, 2 suspect, 0 unchecked, 0 pending').waitFor();
    await ada.getByRole('button', { name: 'Show: Rows whose account is held under another name: 1' }).click();
    await ada.getByRole('row', { name: 'Sipho' }).waitFor({ state: 'detached' });
    await ada.getByRole('row', { name: 'Thandi' }).waitFor();
    const first = ada.url();
    await act(ada, 'Pay', 'wages for July', 'Pending approval');
    await button(ada, 'Reject').waitFor();
    assert.equal(await button(ada, 'Approve').count(), 0); // It is her own request.

    const waiting = grace.getByRole('table', { name: 'Waiting for a decision' }).getByRole('link', { name: 'wages-july.csv' });
    await waiting.waitFor();
    await fits(grace, 'batches');
    await waiting.click();
    await grace.getByText('is debited at most 9.36 USD. Rows: 3.').waitFor();
    await fits(grace, 'preview');
    await act(grace, 'Approve', 'checked');

    await ada.getByText('6.24 of 9.36 USD').waitFor();
    await ada.getByRole('textbox', { name: 'Payee' }).fill('27713803912');
    await fits(ada, 'failed-rows');
    await ada.getByRole('button', { name: 'Retry selected rows' }).click();
    await act(ada, 'Pay', 'a mistyped number', 'Pending approval');
    await visit(grace, '/actions?state=WAITING');
    await grace.getByRole('row', { name: 'a mistyped number' }).getByRole('link').click();
    await grace.getByText('is debited at most 3.12 USD. Rows: 1.').waitFor();
    await grace.getByRole('row', { name: /Sipho Dlamini 27713803912/ }).waitFor();
    await grace.getByText('Changed: the file had 27719999999').waitFor();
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
