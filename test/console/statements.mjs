// Mistakes with statements: the console stops them, or they are undone.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { fits, open, visit } from './browser.mjs';
import { act, reconcile } from './finance.mjs';

let hub;
const tenant = 'redbank';
const daysAgo = n => new Date(Date.now() - n * 86_400_000).toISOString().slice(0, 10);
const file = (account, rows) => `Account:,${account}\nDate,Reference,Description,Type,Debit,Balance,Currency\n${rows}`;
const openBreaks = async date => (await hub.call('GET', `/api/v1/breaks?tenant=${tenant}&date=${date}&state=OPEN`)).items.map(c => c.break.foundAmount);

/** Opens the console of a hub on which a dismissal needs an approval. */
async function enter(name) {
  hub ??= await import('./hub.mjs?fourEyes=[settle]');
  const session = await open('/', { name, origin: hub.origin });
  await session.page.getByRole('heading', { level: 1 }).waitFor();
  return session;
}

/** Fills in the form. fill may set further fields before it is sent. */
async function send(page, date, name, content, fill = async () => {}) {
  await visit(page, `/reconciliations?tenant=${tenant}`);
  await page.getByLabel('Day', { exact: true }).fill(date);
  await page.locator('input[type=file]').setInputFiles({ name, mimeType: 'text/csv', buffer: Buffer.from(content) });
  await fill();
  await page.getByRole('button', { name: 'Reconcile' }).click();
}

export function statements() {
  after(() => hub?.stop());

  test('the statement of another account is stopped, and withdrawn if it was added', async () => {
    const date = daysAgo(2);
    const { page, done } = await enter('amina');
    await reconcile(tenant, date, file('0011223344', `${date},CH1,Fee,Ledger fee,2.00,998.00,USD\n`), 'main-account.csv', hub);
    await send(page, date, 'payroll-account.csv', file('9988776655', `${date},CH2,Fee,Ledger fee,30.00,45970.00,USD\n`));
    await page.getByText('New account: no earlier statement has 9988776655.').waitFor();
    await page.getByText('Earlier statements have 0011223344.').waitFor();
    await fits(page, 'new-account');
    const charges = async () => (await hub.call('GET', `/api/v1/day-closes/${tenant}/${date}`)).entries.map(e => e.amount);
    assert.deepEqual(await charges(), ['-2.00']);

    await page.getByRole('button', { name: 'Add the account' }).click();
    await page.getByRole('button', { name: 'Withdraw file' }).waitFor();
    await fits(page, 'added-account');
    assert.deepEqual(await charges(), ['-32.00']);
    await act(page, 'Withdraw file', { Reason: 'it is not our account' });
    await page.getByText('This file was withdrawn or replaced').waitFor();
    await fits(page, 'withdrawn');
    assert.deepEqual(await charges(), ['-2.00']);
    await visit(page, '/reconciliations');
    await page.getByRole('row', { name: /Withdrawn.*payroll-account/ }).waitFor();
    await fits(page, 'runs');
    await done();
  });

  test('a statement with an open break is withdrawn or replaced only with an approval', async () => {
    const date = daysAgo(3), fee = `${date},CH3,Fee,Ledger fee,1.00,,USD\n`;
    const withCash = file('0011223344', `${fee}${date},X900,Cash,,900.00,,USD\n`);
    const maker = await enter('amina'), checker = await enter('grace');
    const [amina, grace] = [maker.page, checker.page];
    const run = await reconcile(tenant, date, withCash, 'original.csv', hub);
    await visit(amina, `/reconciliations/${run.id}`);
    const approve = async reason => {
      await visit(grace, '/actions?state=WAITING');
      await grace.getByRole('row', { name: reason }).getByRole('link').click();
      await grace.getByText('900.00 USD', { exact: true }).waitFor();
      assert.deepEqual(await openBreaks(date), ['900.00']);
      await fits(grace, 'approve-statement');
      await act(grace, 'Approve', { Reason: 'checked with the bank' });
    };

    await act(amina, 'Withdraw file', { Reason: 'the wrong day' });
    await approve('the wrong day');
    await amina.getByText('This file was withdrawn or replaced').waitFor();
    assert.deepEqual(await openBreaks(date), []);
    await send(amina, date, 'original.csv', withCash); // it was the right file after all
    await amina.getByText('Breaks found').first().waitFor();
    await amina.getByRole('button', { name: 'Withdraw file' }).waitFor();

    await send(amina, date, 'corrected.csv', file('0011223344', fee), async () => {
      await amina.locator('summary').click();
      await amina.getByLabel('It corrects the day’s earlier statement').check();
    });
    await amina.getByText('This file needs an approval').waitFor();
    await fits(amina, 'held-replacement');
    await act(amina, 'Request approval', { Reason: 'the bank has corrected it' });
    await approve('the bank has corrected it');
    await grace.getByText('the statement is accepted').first().waitFor();
    await grace.getByText(/^sha256:[0-9a-f]{64}$/).waitFor();
    await amina.getByRole('link', { name: 'The reconciliation with this file' }).waitFor();
    assert.deepEqual(await openBreaks(date), []);
    await maker.done();
    await checker.done();
  });

  test('a shared reference, a huge commission, two orders of dates and a wrapped line hide nothing', async () => {
    const { page, done } = await enter('amina');
    const date = daysAgo(5), heading = 'Date,Reference,Type,Debit,Credit,Currency\n';
    const dryRun = (name, content) => send(page, date, name, content, () => page.getByLabel('Dry run').check());
    const row = name => page.getByRole('row', { name }).first().waitFor();
    await dryRun('wrong.csv', `${heading}${date},R7,,70.00,,USD\n${date},R7,,,70.00,USD\n${date},C1,Commission,90000.00,,USD\n`);
    await row(/Missing in the hub.*70\.00/);
    await row(/Missing in the hub.*90,000\.00/);

    const day = date.replaceAll('-', '').slice(2);
    await dryRun('wrapped.sta', `:20:S\n:25:1\n:60F:C${day}USD100,\n:61:${day}D1,NTRFA1\n:86:at 14\n:20:07 by card\n:61:${day}D33,NTRFB2\n:62F:C${day}USD66,\n`);
    await row(/Missing in the hub.*33\.00/);

    await dryRun('dates.csv', `${heading}20/04/2026,D1,,1.00,,USD\n04/21/2026,D2,,1.00,,USD\n`);
    await page.getByText('begins with the day').first().waitFor();
    await done();
  });

  test('the direction marks of a statement are asked for', async () => {
    const { page, done } = await enter('amina');
    await send(page, daysAgo(4), 'auszug.csv', 'Date;Reference;Amount;Direction;Currency\n01.02.2026;B-18;10,50;S;EUR\n', async () => {
      await page.getByRole('cell', { name: 'B-18' }).waitFor();
      await page.getByLabel('Mark of money out').fill('S');
      await page.getByLabel('Mark of money in').fill('H');
      await page.getByLabel('Form of dates').selectOption('dmy');
      await page.getByLabel('Dry run').check();
      await fits(page, 'marks');
    });
    await page.getByRole('row', { name: /10\.50 EUR.*Money out/ }).waitFor();
    await done();
  });

  test('a layout is corrected after a failed run, and is saved, changed and deleted', async () => {
    const { page, done } = await enter('amina');
    const date = daysAgo(6), content = `Date;Reference;Debit;Status\n${date};K-71;4,50;Gebucht\nGesamt;;4,50;\n`;
    const saved = async () => (await hub.call('GET', `/api/v1/statement-layouts/${tenant}`)).items;
    await send(page, date, 'kasse.csv', content, async () => {
      await page.getByLabel('Currency of all rows').fill('CHF');
      await page.getByText('"Gebucht" is unknown').waitFor();
    });
    await page.getByRole('alert').getByText('"Gebucht" is unknown').waitFor();
    await page.getByLabel('Words for settled').fill('Gebucht');
    await page.getByLabel('Role of line 3').selectOption('totals');
    await page.getByRole('cell', { name: '-4.50 CHF' }).waitFor();
    await page.getByLabel('Save the layout as').fill('kasse');
    await fits(page, 'layout');
    await page.getByRole('button', { name: 'Reconcile' }).click();
    await page.getByText(/· kasse/).waitFor();

    await send(page, date, 'again.csv', content, async () => {
      await page.locator('summary').click();
      await page.getByRole('cell', { name: '-4.50 CHF' }).waitFor();
      assert.equal(await page.getByLabel('Save the layout as').inputValue(), 'kasse');
      await page.getByLabel('Form of numbers').selectOption(',');
    });
    await page.getByText(/· kasse/).waitFor();
    assert.deepEqual((await saved()).map(l => [l.saveAs, l.currency, l.decimalMark, l.totals]), [['kasse', 'CHF', ',', ['Gesamt']]]);

    await send(page, date, 'trial.csv', content, () => page.getByLabel('Dry run').check());
    await page.getByText(/· kasse/).waitFor();
    await visit(page, `/reconciliations?tenant=${tenant}`);
    await page.getByRole('row', { name: /Trial only.*trial\.csv/ }).waitFor();
    for (const name of ['Delete', 'Delete for good']) await page.getByRole('button', { name, exact: true }).click();
    await page.getByRole('table', { name: 'Saved layouts' }).waitFor({ state: 'detached' });
    assert.deepEqual(await saved(), []);
    await done();
  });

  test('money in a suspense account that no open item has is a break', async () => {
    const { page, done } = await enter('amina');
    const amount = { amount: '15.00', currency: 'USD' };
    await hub.call('POST', '/api/v1/ledgers/greenbank/accounts/green-suspense/fund', { reason: 'stranded', amount, reference: 'slip-9' });
    await hub.approve('stranded');
    const run = await reconcile('greenbank', daysAgo(0), undefined, undefined, hub);
    await visit(page, `/reconciliations/${run.id}`);
    await page.getByRole('row', { name: 'Suspense account differs' }).getByRole('link').click();
    await page.getByRole('region', { name: 'In the books' }).getByText('15.00 USD').waitFor();
    await fits(page, 'suspense-break');
    await done();
  });
}
