// The page of the places, and what an operator does about a payout on a rail.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { confirm } from './acts.mjs';
import { fits, open, visit } from './browser.mjs';
import { approve, call, eventually, paid, pay } from './hub.mjs';

const payment = id => call('GET', `/api/v1/transfers/${id}`);
const rowOf = (page, place) => page.getByRole('table', { name: 'Places' }).getByRole('row').filter({ hasText: place });

export function places() {
  test('a pending payout is found under its place, and decided with an approval', async () => {
    await paid({ amount: '2.00' });
    const id = await pay({ tenant: 'bluebank', payer: '27713803912', amount: '2.00', payee: '254700000111', headers: { 'X-PayeeDFSP-ID': 'slow' } });
    await eventually('it is pending', async () => (await payment(id)).details.movements.some(m => m.state === 'pending'));
    const s = await open('/');
    await s.page.getByRole('list', { name: 'Operations' }).getByRole('link', { name: 'Places' }).click();
    await rowOf(s.page, 'bluebank/slow').getByRole('link').click();
    await s.page.getByRole('button', { name: 'Decide' }).click();
    await s.page.getByLabel('Failed: it was not posted').check();
    await s.page.getByText(`payhub payment decide ${id} rejected --operation payout`).waitFor();
    await confirm(s.page, 'the provider has cancelled it', 'Pending approval');
    await approve('the provider has cancelled it');
    await eventually('it is aborted', async () => (await payment(id)).state === 'ABORTED');
    await s.done();
  });

  test('the approver of a move sees its place', async () => {
    const s = await open('/rails');
    await s.page.getByRole('button', { name: 'A place has a new address' }).click();
    assert.equal(await rowOf(s.page, 'bluebank/slow').count(), 1);
    await fits(s.page, 'places');
    await s.page.getByRole('button', { name: 'bluebank/slow' }).click();
    await s.page.getByText('payhub place confirm-move bluebank/slow').waitFor();
    await confirm(s.page, 'a new host name', 'Pending approval');
    await s.page.keyboard.press('Escape');
    await visit(s.page, '/actions');
    await s.page.getByRole('link', { name: 'New address of a place' }).first().click();
    await s.page.getByRole('link', { name: 'bluebank/slow' }).waitFor();
    await approve('a new host name');
    await s.page.getByText('the open payments of bluebank/slow continue', { exact: true }).waitFor();
    await s.done();
  });

  test('a returned payout and its return link to each other', async () => {
    const { transactionId: id } = await paid({ amount: '4.00', note: 'May rent', payee: '254700000111', headers: { 'X-PayeeDFSP-ID': 'simrail' } });
    await call('POST', `/api/v1/transfers/${id}/return`, { returnId: 'RT26001', reason: 'the account is closed' }, { 'X-Operator': 'ada' });
    await approve('the account is closed');
    const s = await open(`/payments/${id}`);
    await s.page.getByRole('definition').getByText('May rent', { exact: true }).waitFor();
    await s.page.getByText('Returned', { exact: true }).waitFor();
    await fits(s.page, 'returned');
    const booking = await eventually('it is booked', async () => payment((await payment(id)).details.returns[0].transactionId));
    await s.page.getByRole('table', { name: 'Returns' }).getByRole('link', { name: 'View payment' }).click();
    await s.page.waitForURL(`**/payments/${booking.transactionId}`);
    await s.page.locator('dt:text-is("Return of") + dd').getByRole('link', { name: id }).waitFor();
    await s.page.locator('dt:text-is("Created by") + dd').getByText('ada').waitFor();
    await s.page.getByRole('table', { name: 'Debits and credits' }).getByRole('row', { name: /Original payer.*green-1/ }).waitFor();
    await fits(s.page, 'return');
    await s.done();
  });
}
