// Money without an account: ada assigns or refunds it, and grace approves.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { act, confirm } from './acts.mjs';
import { fits, open, visit } from './browser.mjs';
import { call, paid } from './hub.mjs';

export const arrive = (payerName, account, amount) => call('POST', '/rails/incoming/greenbank/simrail', {
  providerReference: 'QK' + amount.replace('.', ''), payerName, account, amount: { amount, currency: 'USD' },
  payer: { partyIdType: 'MSISDN', partyIdentifier: '254708374149' },
}, { Authorization: 'Bearer dev' });

export function suspense() {
  test('two users assign one payment in suspense and refund another', async () => {
    const { transactionId } = await arrive('Achieng Otieno', 'gren-1', '21.00');
    await arrive('Baraka Mwangi', 'school fees', '22.00');
    const maker = await open('/suspense', { name: 'ada' }), checker = await open('/suspense', { name: 'grace' });
    const [ada, grace] = [maker.page, checker.page];
    await ada.getByRole('row', { name: /Baraka.*school fees/ }).getByRole('button', { name: 'Refund' }).click();
    await confirm(ada, 'not our customer', 'Pending approval');
    await ada.keyboard.press('Escape');
    await fits(ada, 'suspense');
    await ada.getByRole('link', { name: '21.00 USD' }).click();
    await ada.getByText('In suspense', { exact: true }).waitFor();
    await fits(ada, 'in-suspense');
    await ada.getByRole('button', { name: 'Assign' }).click();
    await ada.getByRole('dialog').getByRole('textbox', { name: 'Account' }).fill('gren-1');
    await ada.getByRole('dialog').getByText('That is not possible. The account does not exist').waitFor();
    assert.ok(await ada.getByRole('dialog').getByRole('button', { name: 'Assign' }).isDisabled());
    await ada.getByRole('dialog').getByRole('textbox', { name: 'Account' }).fill('green-1');
    await ada.getByRole('dialog').getByText('Its holder is Grace Green.', { exact: true }).waitFor();
    await fits(ada, 'assign');
    await confirm(ada, 'a typing error', 'Pending approval');
    await ada.keyboard.press('Escape');

    const effects = { Baraka: '22.00 USD goes back to the payer', Achieng: 'Its holder is Grace Green.' };
    for (const [name, effect] of Object.entries(effects)) {
      await grace.getByRole('row', { name }).getByRole('link', { name: 'Pending approval' }).click();
      await grace.getByText(effect).waitFor();
      await fits(grace, 'approval');
      await act(grace, 'Approve', 'checked');
      await visit(grace, '/suspense');
    }
    await grace.getByText('No money is in suspense.').waitFor();
    await visit(ada, `/payments/${transactionId}`);
    await ada.getByText('Left suspense', { exact: true }).waitFor();
    await ada.getByRole('link', { name: '21.00 USD to the account green-1' }).waitFor();
    assert.equal(await ada.getByRole('button', { name: /^(Assign|Return|Refund)$/ }).count(), 0);
    await fits(ada, 'left-suspense');
    await maker.done();
    await checker.done();
  });

  test('the page of an action shows the holder and every alias of a new account', async () => {
    const aliases = [{ partyIdType: 'MSISDN', partyIdentifier: '27719990001' }, { partyIdType: 'ALIAS', partyIdentifier: 'school' }];
    const body = { reason: 'a new customer', account: 'school-1', displayName: 'Hill School', currency: 'USD', aliases };
    const { action } = await call('POST', '/api/v1/ledgers/greenbank/accounts', body);
    const { page, done } = await open(`/actions/${action.id}`);
    for (const text of ['Hill School', 'MSISDN 27719990001', 'ALIAS school']) await page.getByText(text).waitFor();
    await done();
  });

  test('a date filter has the time zone of the rows', async () => {
    const { transactionId, startedAt } = await paid({ amount: '0.77' });
    const east = new Date(startedAt).getUTCHours() >= 12; // so that the local date is not that of UTC
    const day = n => new Date(startedAt + (24 * n + (east ? 12 : -12)) * 3_600_000).toISOString().slice(0, 10);
    const s = await open(`/payments?from=${day(0)}&to=${day(1)}`, { timezoneId: east ? 'Etc/GMT-12' : 'Etc/GMT+12' });
    await s.page.getByRole('row').filter({ has: s.page.locator(`a[href$="${transactionId}"]`) }).getByText(day(0)).waitFor();
    await s.done();
  });
}
