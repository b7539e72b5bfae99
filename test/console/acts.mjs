// Everything that an operator can do, done in the browser, with what comes of it at the hub.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fits, open } from './browser.mjs';
import { approve, call, eventually, late, orphan, pay, post, request, send, stuck } from './hub.mjs';
import { jargon } from './words.mjs';

const state = id => call('GET', `/api/v1/transfers/${id}`);

/** Says why, in the dialog that is open, and waits for the answer. */
export async function confirm(page, reason, answer = 'Completed') {
  await page.getByRole('dialog').getByLabel('Reason', { exact: true }).fill(reason);
  await page.locator('dialog button[type=submit]:enabled').waitFor(); // Its preview is shown.
  await page.keyboard.press('Enter');
  await page.getByRole('status').getByText(answer, { exact: true }).first().waitFor();
}

/** Presses a button, confirms its dialog, and closes it. */
export async function act(page, button, reason, answer) {
  await page.getByRole('button', { name: button, exact: true }).click();
  await confirm(page, reason, answer);
  await page.keyboard.press('Escape');
}

export function acts() {
  test('by keyboard alone: find the payment, see why it is stuck, retry it, in five actions', async () => {
    const { id, job } = await stuck('connection refused by redbank');
    const s = await open('/');
    await s.page.getByRole('heading', { name: 'Overview' }).waitFor();
    await s.page.keyboard.press('/'); // 1
    await s.page.keyboard.insertText(id); // 2
    await s.page.keyboard.press('Enter'); // 3
    await s.page.getByText('Blocked by an incident').waitFor();
    await s.page.getByText('connection refused by redbank').first().waitFor();
    await s.page.keyboard.press('r'); // 4
    await s.page.getByText(`payhub payment retry ${id}`).waitFor();
    await confirm(s.page, 'redbank is back'); // 5
    await eventually('the incident is resolved', async () => (await state(id)).incidents.every(i => i.resolvedAt));
    await post(job);
    const record = await eventually('the action is listed', async () => (await state(id)).actions[0].action);
    assert.deepEqual([record.kind, record.reason, record.by], ['retry', 'redbank is back', 'dev']);
    await s.done();
  });

  test('an incident is resolved after its variables were mended, and a variable is changed', async () => {
    const { id, instance } = await stuck('account is missing');
    const s = await open(`/payments/${id}`, { name: 'ada' });
    await s.page.getByText('Variables', { exact: false }).first().click();
    await s.page.getByRole('button', { name: 'Edit tenantId' }).waitFor();
    await s.page.getByRole('button', { name: 'Edit clientRefId' }).click();
    await s.page.getByLabel('New value (JSON)').fill('"invoice-2"');
    await confirm(s.page, 'was wrong', 'Pending approval');
    await approve('was wrong');
    await s.page.getByRole('button', { name: 'Close' }).last().click();
    await s.page.getByRole('button', { name: 'Resolve' }).first().click();
    await s.page.getByLabel('Variables to set first (JSON)').fill('{"account": 12345678901234567890, "rate": 1.50}');
    await confirm(s.page, 'the account was missing', 'Pending approval');
    await approve('the account was missing');
    const variables = await eventually('the variable is listed', async () => {
      const r = await send(`/api/v1/instances/${instance}`);
      const text = await r.text();
      return text.includes('"account"') && text;
    });
    assert.match(variables, /12345678901234567890/); // no digit is lost on the way
    await s.done();
  });

  test('a process is cancelled, and the record says who and why', async () => {
    const { id } = await stuck('for ever');
    const s = await open(`/payments/${id}`, { name: 'ada' });
    await s.page.getByRole('button', { name: 'Stop the flow' }).click();
    await s.page.getByRole('dialog').getByRole('button', { name: 'Keep running' }).click();
    await s.page.getByRole('button', { name: 'Stop the flow' }).click();
    await s.page.getByRole('dialog').getByRole('button', { name: 'Stop the flow' }).waitFor();
    await s.page.getByText('the flow is stopped').waitFor();
    assert.deepEqual(await jargon(s.page), []);
    await confirm(s.page, 'the customer paid in cash');
    await s.page.getByRole('link', { name: 'View action' }).click();
    await s.page.getByText('the customer paid in cash').waitFor();
    await s.page.getByText('ada').first().waitFor();
    await s.done();
  });

  test('a token is moved on the diagram, to a step that need not be done any more', async () => {
    const { id, instance } = await stuck('the ledger was replaced');
    const s = await open(`/instances/${instance}`, { name: 'ada' });
    await s.page.getByRole('button', { name: 'Move token' }).click();
    await s.page.getByText('Select the target for the token at “Post to the ledger”').waitFor();
    await s.page.locator('[data-element-id="posted"]').first().click();
    await s.page.getByRole('dialog').getByText('Post to the ledger → Posted').waitFor();
    for (const text of ['The token moves from post_to_ledger to posted.', 'No step that moves money runs again.', 'Only its worker knows whether post_to_ledger']) {
      await s.page.getByText(text).waitFor();
    }
    await s.page.getByText(new RegExp(`payhub instance move ${instance} --to posted --token \\d+ `)).waitFor();
    await confirm(s.page, 'posted by hand', 'Pending approval');
    await approve('posted by hand');
    await eventually('the instance is over', async () => (await call('GET', `/api/v1/instances/${instance}`)).state === 'COMPLETED');
    const record = await eventually('the action is listed', async () => (await state(id)).actions[0].action);
    assert.deepEqual([record.kind, record.reason, record.by, record.to], ['move', 'posted by hand', 'ada', 'posted']);
    await s.done();
  });

  test('a refund waits for a second person, who agrees', async () => {
    const id = await pay({ amount: '3.30' });
    await eventually('it is paid', async () => (await state(id)).state === 'COMMITTED');
    const ada = await open(`/payments/${id}`, { name: 'ada' });
    await ada.page.getByRole('button', { name: 'Refund' }).click();
    await ada.page.getByText('This action requires approval by a second operator.').waitFor();
    await confirm(ada.page, 'paid twice', 'Pending approval');
    await ada.page.getByRole('link', { name: 'View action' }).click();
    const grace = await open(new URL(await ada.page.evaluate(() => location.href)).pathname.replace('/console', ''), { name: 'grace' });
    await grace.page.getByRole('button', { name: 'Approve' }).click();
    await confirm(grace.page, 'seen in the books');
    await ada.page.getByText('Approved by').waitFor();
    await ada.done();
    await grace.done();
  });

  test('a second person refuses, and no money goes back', async () => {
    const id = await pay({ amount: '4.40' });
    await eventually('it is paid', async () => (await state(id)).state === 'COMMITTED');
    const { action } = await call('POST', `/api/v1/transfers/${id}/refund`, { reason: 'asked by telephone' }, { 'X-Operator': 'ada' });
    const s = await open(`/actions/${action.id}`, { name: 'grace' });
    await s.page.getByRole('button', { name: 'Reject' }).click();
    await s.page.getByText('The action is not executed. The rejection is recorded.').waitFor();
    await confirm(s.page, 'it was the right account', 'Rejected');
    await s.page.getByText('it was the right account').waitFor();
    const record = await eventually('the refusal is recorded', () => call('GET', `/api/v1/actions/${action.id}`).then(a => a.state === 'REFUSED' && a));
    assert.deepEqual([record.state, record.approval.by, record.approval.reason, record.actionResult], ['REFUSED', 'grace', 'it was the right account', undefined]);
    await s.done();
  });

  test('a payment in doubt is decided', async () => {
    await call('POST', '/sim/faults', { kind: 'error-5xx', target: 'bluebank/credit', share: 1 });
    await call('POST', '/sim/faults', { kind: 'error-5xx', target: 'bluebank/status', share: 1 });
    const id = await pay({ amount: '5.50' });
    await eventually('it is in doubt', async () => (await state(id)).state === 'IN_DOUBT');
    const s = await open(`/payments/${id}`);
    await s.page.getByText('Credit not confirmed').waitFor();
    await s.page.getByText('has not confirmed the outcome').waitFor();
    await s.page.locator('.djs-shape').first().waitFor();
    assert.deepEqual(await jargon(s.page), []);
    await fits(s.page, 'doubt');
    await s.page.keyboard.press('d');
    await s.page.getByLabel('Failed: it was not posted').check();
    await confirm(s.page, 'not in the ledger');
    await call('DELETE', '/sim/faults'); // not before: the payment would get on by itself
    await eventually('it is over', async () => (await state(id)).state === 'ABORTED');
    await s.done();
  });

  test('a message that nobody waits for is dismissed, and the record says who and why', async () => {
    const key = await orphan('late-callback', 'somebody');
    const s = await open(`/inbox/${key}`, { name: 'ada' });
    await s.page.getByRole('button', { name: 'Dismiss' }).click();
    await s.page.getByText('the message leaves the exception queue', { exact: false }).waitFor();
    await confirm(s.page, 'a test of the switch');
    await s.page.getByRole('link', { name: 'View action' }).click();
    await s.page.getByRole('heading', { name: 'Exception resolution' }).waitFor();
    await s.page.getByText('a test of the switch').waitFor();
    await s.page.getByRole('link', { name: key }).waitFor();
    await eventually('it is off the desk', async () => !(await call('GET', '/api/v1/inbox?open=true')).items.some(m => m.key === key));
    await s.done();
  });

  test('a message under a wrong name and key is attached to who waits for it', async () => {
    const asked = await request('12.00');
    const key = await orphan('ussd-answer', 'ussd', { variables: { consent: { accept: false } } });
    const s = await open(`/inbox/${key}`, { name: 'ada' });
    await s.page.getByRole('button', { name: 'Attach' }).first().click();
    await s.page.getByLabel('Correlation key or flow number').fill(asked);
    await s.page.getByLabel('Expected message name').fill('payer-consent');
    await confirm(s.page, 'the payer says so', 'Pending approval');
    await approve('the payer says so');
    await eventually('the request goes on', async () => (await state(asked)).state === 'REJECTED');
    await s.done();
  });

  test('what a scheme says about a payment that was given up is booked after all, or given back', async () => {
    await Promise.all([['Post late', 'COMMITTED'], ['Refund', 'ABORTED']].map(async ([button, becomes]) => {
      const { id, key } = await late(button);
      await eventually('it is in doubt', async () => (await state(id)).state === 'IN_DOUBT');
      const s = await open(`/inbox/${key}`, { name: 'ada' });
      await s.page.getByRole('button', { name: button }).click();
      await confirm(s.page, 'asked the scheme');
      await eventually(`${button}: it is ${becomes}`, async () => (await state(id)).state === becomes);
      await s.done();
    }));
  });

  test('after an outage, all incidents of one cause are resolved at once', async () => {
    const payments = [await stuck('the ledger is away'), await stuck('the ledger is away')];
    const s = await open('/incidents', { name: 'ada' });
    await s.page.getByRole('button', { name: 'Resolve all similar' }).first().click();
    await s.page.getByText('payhub incident resolve-all --process', { exact: false }).waitFor();
    await confirm(s.page, 'the ledger is back');
    for (const { id } of payments) await eventually('its incident is resolved', async () => (await state(id)).incidents.every(i => i.resolvedAt));
    await s.done();
  });
}
