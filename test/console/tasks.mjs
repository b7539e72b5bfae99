// A manual review: the task list, claiming, and the form.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { offences, open } from './browser.mjs';
import { call, eventually, payhub } from './hub.mjs';

const party = partyIdentifier => ({ partyIdType: 'MSISDN', partyIdentifier });

/** The variables that make an instance a payment. */
export const reviewed = {
  transactionId: 'order-7', tenantId: 'redbank', payeeTenantId: 'bluebank', payer: party('27710000001'), payee: party('27710000002'),
  amount: { amount: '250.0', currency: 'USD' },
};

export function tasks() {
  test('a task is claimed and completed with its form', async () => {
    await payhub('deploy', new URL('../../examples/manual-review', import.meta.url).pathname);
    const { processInstanceKey } = await call('POST', '/v2/process-instances', {
      processDefinitionId: 'manual-review',
      variables: { ...reviewed, payment: { transactionId: '<img src=x onerror=alert(1)>', tenantId: 'greenbank', payeeTenantId: 'bluebank', amount: { amount: '250.00', currency: 'USD' } } },
    });
    const s = await open('/tasks', { name: 'amina', dark: true });
    await s.page.getByRole('row', { name: /250\.00 USD 27710000001 → 27710000002 Transfer/ }).waitFor();
    await s.page.getByRole('link', { name: /^Tasks ?1$/ }).waitFor();
    await s.page.getByRole('link', { name: 'Review large payment' }).click();
    await s.page.getByText('Payment <img src=x onerror=alert(1)>: 250.00 USD').waitFor();
    assert.ok(await s.page.getByRole('button', { name: 'Complete' }).isDisabled());
    await s.page.getByRole('button', { name: 'Claim' }).click();
    await s.page.getByLabel('Comment').fill('unknown payee');
    assert.deepEqual(await offences(s.page), []);
    await s.page.getByRole('button', { name: 'Complete' }).click();
    await s.page.getByText('Completed', { exact: true }).waitFor();
    const review = await eventually('the review is stored', async () => (await call('POST', '/v2/variables/search', { filter: { processInstanceKey, name: 'review' } })).items[0]);
    assert.deepEqual(JSON.parse(review.value), { approved: false, comment: 'unknown payee' });
    await s.done();
  });
}
