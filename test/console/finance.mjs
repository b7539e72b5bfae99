// Finance's work: breaks, the day close with two users, and the built-in ledger's accounts.
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { fits, open, visit } from './browser.mjs';
import { approve, call, eventually, paid } from './hub.mjs';

/** Reconciles a tenant's day with a statement, and returns the finished run. */
export async function reconcile(tenantId, date, content, name = 'statement.csv', hub = { call }) {
  const statement = content && { name, content: Buffer.from(content).toString('base64') };
  const { id } = await hub.call('POST', '/api/v1/reconciliations', { tenantId, date, statement });
  return eventually('the run has ended', async () => {
    const run = await hub.call('GET', `/api/v1/reconciliations/${id}`);
    return run.state !== 'RUNNING' && run;
  });
}

/** Pays out on greenbank's simulated rail. Returns the payment's day and the provider's receipt. */
export async function payOut(amount) {
  const payment = await paid({ amount, payee: '254700000111', headers: { 'X-PayeeDFSP-ID': 'simrail' } });
  return { date: new Date(payment.startedAt).toISOString().slice(0, 10), receipt: payment.details.legs.find(l => l.rail).providerReference };
}

/** Fills in the dialog that a button opens, and submits it. */
export async function act(page, button, fields) {
  await page.getByRole('button', { name: button, exact: true }).click();
  const dialog = page.getByRole('dialog');
  for (const [label, value] of Object.entries(fields)) await dialog.getByLabel(label).first().fill(value);
  await dialog.locator('button[type=submit]').click();
  await dialog.getByRole('status').getByRole('button', { name: 'Close' }).click();
}

export function finance() {
  test('two users close a day, after its breaks were handled', async () => {
    const { date, receipt } = await payOut('20.00');
    const run = await reconcile('greenbank', date, `Reference,Description,Debit,Credit,Currency\n${receipt},Payout,21.00,,USD\nX1,Payout,7.00,,USD\n,Bank charges,0.50,,USD\n`);

    const amina = await open('/breaks?tenant=greenbank&source=statement', { name: 'amina' });
    await amina.page.getByRole('link', { name: 'Different amount' }).waitFor();
    await fits(amina.page, 'breaks');
    await amina.page.getByRole('link', { name: 'Different amount' }).click();
    assert.match(await amina.page.getByRole('region', { name: 'In the hub' }).innerText(), /20\.00 USD/);
    assert.match(await amina.page.getByRole('region', { name: 'On the statement' }).innerText(), /21\.00 USD[^]*line 2/);
    assert.deepEqual(await amina.page.locator('main header button').allInnerTexts(), ['Book', 'Assign', 'Add note', 'Dismiss']);
    await act(amina.page, 'Add note', { Note: 'asked the provider' });
    await amina.page.locator('main').getByText('asked the provider').waitFor();
    await amina.page.goBack();
    await amina.page.getByRole('row').filter({ hasText: 'Bank charges' }).getByRole('link').click();
    assert.match(await amina.page.getByRole('region', { name: 'On the statement' }).innerText(), /Money out[^]*Bank charges/);
    await fits(amina.page, 'break');
    await amina.page.getByRole('button', { name: 'Book', exact: true }).click();
    await fits(amina.page, 'book');
    await act(amina.page, 'Write-off', { Reason: 'nobody knows it' });
    await approve('nobody knows it');
    await act(amina.page, 'Reverse booking', { Reason: 'it is no loss' });
    const grace = await open('/actions?state=WAITING', { name: 'grace' });
    const reversal = grace.page.getByRole('row', { name: 'it is no loss' }).getByRole('link');
    await reversal.waitFor();
    await fits(grace.page, 'approvals');
    await reversal.click();
    await grace.page.getByText(/Reversal: Write-off · -0\.50 USD/).waitFor();
    await fits(grace.page, 'reversal');
    await act(grace.page, 'Approve', { Reason: 'agreed' });
    await amina.page.getByText('The booking was reversed').waitFor();
    await fits(amina.page, 'reversed');
    await amina.page.goBack();
    await amina.page.getByRole('row').filter({ hasText: 'Bank charges' }).getByRole('link').click();
    const bookedAt = Date.now();
    await amina.page.getByRole('button', { name: 'Book', exact: true }).click();
    await act(amina.page, 'Charge or tax', { 'Book later rows': '1.00', Reason: 'the monthly charge' });
    await approve('the monthly charge');
    await amina.page.locator('main header').getByText('Closed').waitFor();
    await eventually('the day was reconciled again', async () => (await call('GET', '/api/v1/reconciliations')).items.some(r => r.by === 'booking' && r.createdAt > bookedAt && r.result));
    await amina.page.goBack();
    await amina.page.getByRole('link', { name: 'Different amount' }).waitFor();
    await amina.page.getByLabel('Select all on this page').check();
    await act(amina.page, 'Dismiss', { Reason: 'the provider corrects them tomorrow' });
    await amina.page.getByText('No breaks match.').waitFor();

    await amina.page.getByRole('link', { name: 'Day close' }).click();
    await amina.page.getByRole('table', { name: 'Booking rules' }).getByText('Bank charges').waitFor();
    await fits(amina.page, 'days');
    await amina.page.getByRole('link', { name: date }).click();
    await amina.page.getByRole('table', { name: 'Positions in USD' }).getByRole('row').filter({ hasText: 'Fees and charges' }).getByText('-0.50').click();
    await amina.page.getByRole('dialog').getByText('Bank charges').waitFor();
    await fits(amina.page, 'day-items');
    await amina.page.keyboard.press('Escape');
    await act(amina.page, 'Sign', { Reason: 'checked against the bank' });
    await amina.page.getByText('Needs a second signature').waitFor();
    assert.equal(await amina.page.getByRole('button', { name: 'Countersign' }).count(), 0);

    await visit(grace.page, `/days/greenbank/${date}`);
    await act(grace.page, 'Countersign', { Reason: 'agreed' });
    await amina.page.getByText('Prepared by amina, signed by grace').waitFor();
    await amina.page.getByText(/^Open work at the signature \d/).waitFor();
    const [download] = await Promise.all([grace.page.waitForEvent('download'), grace.page.getByRole('link', { name: 'Journal (CSV)' }).click()]);
    assert.match(await readFile(await download.path(), 'utf8'), /^\ufefftenantId,[^]*signed,provider-charges,USD,0\.50,,Provider's charges/);

    await payOut('3.00');
    await reconcile('greenbank', date);
    await grace.page.getByRole('table', { name: 'Changes since the signature' }).getByRole('row').filter({ hasText: 'Rail simrail' }).getByText('-3.00 USD').waitFor();
    await fits(grace.page, 'day-close');
    await amina.page.getByRole('link', { name: 'Prepared by amina, signed by grace' }).click();
    await amina.page.getByText(/^Open breaks: \d+\.$/).waitFor();
    await amina.page.getByRole('table', { name: 'Positions in USD' }).getByRole('row', { name: 'Fees and charges' }).getByText('-0.50').waitFor();
    await fits(amina.page, 'day-signature');
    await visit(grace.page, `/reconciliations/${run.id}`);
    await grace.page.getByText('Totals').first().waitFor();
    await fits(grace.page, 'statement');
    await amina.done();
    await grace.done();
  });

  test('the layout of an unknown statement is declared, with a preview', async () => {
    const { date, receipt } = await payOut('1.50');
    const content = `Beleg;Betrag;Betrag;Saldo\nIMPS-${receipt}/HQ;1,50;;98,50\nSeite 1;;;\nAnzahl;1;0;\n`;
    const s = await open('/reconciliations?tenant=greenbank', { name: 'amina' });
    await s.page.getByLabel('Day', { exact: true }).fill(date);
    await s.page.locator('input[type=file]').setInputFiles({ name: 'auszug.csv', mimeType: 'text/csv', buffer: Buffer.from(content) });
    const columns = s.page.getByRole('table', { name: 'File layout' }).locator('thead select');
    for (const [i, label] of ['Reference', 'Money out', 'Money in', 'Balance'].entries()) await columns.nth(i).selectOption({ label });
    await s.page.getByLabel('Role of line 3').selectOption('ignore');
    await s.page.getByLabel('Role of line 4').selectOption('end');
    await s.page.getByLabel('Pattern of the reference').fill('IMPS-{ref}/*');
    await s.page.getByLabel('Currency of all rows').fill('USD');
    await s.page.getByRole('button', { name: 'Preview' }).click();
    await s.page.getByText('1 of 1 rows match. The balances agree.').waitFor();
    await s.page.getByText('3: Seite 1').waitFor();
    await fits(s.page, 'columns');
    await s.page.getByLabel('Dry run').check();
    await s.page.getByRole('button', { name: 'Reconcile' }).click();
    await s.page.getByRole('table', { name: 'Totals' }).waitFor();
    await s.page.getByText('100.00 → 98.50 USD').waitFor();
    await s.done();
  });

  test('a failed payment whose hold was released after its flow shows no hold', async () => {
    const payment = await paid({ amount: '21' });
    const details = { ...payment.details, legs: undefined, movements: [{ operation: 'hold', tenantId: 'greenbank', outcome: 'done' }] };
    const s = await open(`/payments/${payment.transactionId}`, {
      route: c => c.route(`**/api/v1/transfers/${payment.transactionId}`, r => r.fulfill({ json: { ...payment, state: 'ABORTED', details } })),
    });
    await s.page.getByText('no hold remains').waitFor();
    assert.equal(await s.page.getByText('USD on hold').count(), 0);
    await s.done();
  });

  test('an account is opened and funded, and amounts have their decimals', async () => {
    const s = await open('/accounts?tenant=bluebank', { name: 'amina' });
    await act(s.page, 'Open account', { Account: 'blue-7', Holder: 'Zoë Example', Currency: 'USD', 'Payments find': '27710000007', Reason: 'new customer' });
    const row = s.page.getByRole('row').filter({ hasText: 'Zoë Example' });
    await row.getByRole('button', { name: 'Fund' }).click();
    const dialog = s.page.getByRole('dialog');
    for (const [label, value] of [['Amount', '108'], ['Reference', 'slip-1'], ['Reason', 'cash for Zoë']]) await dialog.getByLabel(label).fill(value);
    await dialog.locator('button[type=submit]').click();
    await approve('cash for Zoë');
    await dialog.getByRole('status').getByRole('button', { name: 'Close' }).click();
    await row.getByText('108.00').first().waitFor();

    await paid({ amount: '1.5', payee: '27710000007' });
    await s.page.getByRole('searchbox').fill('+27 71 000 0007');
    await s.page.keyboard.press('Enter');
    await s.page.getByRole('heading', { name: /^1\.50 USD/ }).waitFor();
    await s.done();
  });
}
