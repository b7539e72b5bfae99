// What a clerk reads for every kind of item and action, compared with texts.txt. After a change, record it with RECORD=1, and read it.
// texts.actions.json has actions as payhub stores them, from the cases of test/actions.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { open, visit } from './browser.mjs';

const file = name => new URL(name, import.meta.url);
const usd = amount => ({ amount, currency: 'USD' });
const parties = { payerName: 'Acacia Tea Estate', payeeName: 'Rift Haulage' };
const payout = { ...parties, place: 'kilima-bank', operation: 'payout' };
const day = { place: 'kilima-bank', date: '2026-05-04' };
const decisions = 'decide:done decide:rejected decide:retry';

/** Each has a kind with its cause, an amount, facts, and the ids of offers. A ! marks the main one. */
const cases = [
  ['doubts OUTCOME_UNKNOWN', '240.00', { ...payout, debit: usd('240.50'), report: 'the bank reports 204.00 USD' }, decisions],
  ['doubts OUTCOME_UNKNOWN', '240.00', {}, decisions],
  ['doubts DECISION_CONTRADICTED', '240.00', payout, 'decide:done'],
  ['doubts POSTING_REJECTED', '240.00', { ...parties, place: 'bluebank', operation: 'credit', report: 'the account is closed' }, 'decide:retry'],
  ['doubts BLOCKED', '240.00', { ...parties, variant: 'late-refund' }, ''],
  ['doubts FLOW_STOPPED', '240.00', parties, '!retry decide:retry'],
  ...['PAID_TWICE', 'JOURNAL_UNREADABLE', 'POSSIBLE_DUPLICATE', 'BLOCKED'].map(cause => [`doubts ${cause}`, '240.00', parties, '']),
  ['exceptions orphaned', '10.50', { payerName: '254700000111', message: 'transfer-fulfilled, switch' }, 'settle:attach settle:dismiss'],
  ['exceptions late', '10.50', parties, 'settle:compensate settle:refund settle:dismiss'],
  ['exceptions rail.return', '60.00', { ...parties, amount: usd('240.00') }, '!return return:relink settle:dismiss'],
  ['exceptions payment.contradicted', '240.00', parties, 'correct:position reverse settle:dismiss'],
  ...['payment.succeeded-late', 'batch.row-paid-twice', 'rail.credited-twice', 'rail.other-outcome', 'rail.other-amount', 'rail.not-configured']
    .map(cause => [`exceptions ${cause}`, '240.00', parties, 'settle:dismiss']),
  ...['unreadable', 'payee-check', 'response'].map(cause => [`exceptions rail.${cause}`, '', { place: 'kilima-bank' }, 'settle:dismiss']),
  ['breaks missing-in-hub', '75.00', { ...day, variant: 'in', report: 'Deposit' }, '!book:credit book:match book:transfer'],
  ['breaks missing-in-hub', '-2.50', { ...day, variant: 'out', report: 'Monthly charge' }, 'book:charge book:return book:write-off'],
  ['breaks missing-in-hub', '9.00', { ...day, place: 'greenbank', variant: 'books', account: 'green-1' }, 'settle:dismiss'],
  ['breaks missing-in-statement', '240.00', { ...day, ...parties, recorded: usd('240.00') }, 'settle-difference decide:rejected'],
  ['breaks missing-in-books', '240.00', { ...day, ...parties, place: 'greenbank', recorded: usd('240.00') }, 'settle:compensate settle:refund'],
  ['breaks different-amount', '204.00', { ...day, ...parties, variant: 'statement', recorded: usd('240.00') }, '!settle-difference book:charge'],
  ['breaks stale-hold', '240.00', { ...day, place: 'greenbank', account: 'green-5' }, 'settle:dismiss'],
  ['approvals refund', '240.00', { ...parties, by: 'ada', reason: 'the goods came back' }, '!approve refuse'],
  ['tasks', '', { ...parties, amount: usd('9000.00'), flow: 'large-payout', step: 'review_payment' }, '!complete-task'],
  ['incidents JOB_NO_RETRIES', '', { ...parties, amount: usd('18.20'), flow: 'loan-payout', step: 'post_to_ledger', report: 'account 7 is locked' }, '!retry'],
  ['suspense', '75.25', { variant: 'payee', payerName: 'Lerato Molefe', typed: 'gren-4' }, '!assign refund'],
  ['suspense', '0.50', { ...parties, amount: usd('240.00') }, ''],
  ['suspense ESCROW', '60.00', parties, 'correct:payee refund'],
  ...['MESSAGE', 'RESPONSE'].map(cause => [`waits ${cause}`, '60.00', parties, 'cancel']),
  ['exceptions payment.start-failed', '60.00', parties, 'settle:dismiss'],
  ['exceptions grant.not-taken-back', '60.00', parties, 'settle:dismiss'],
  ['exceptions payment.collected-twice', '60.00', parties, 'refund settle:dismiss'],
  ['batches draft', '2074.25', { rows: 5, totalRows: 5, file: 'wages.csv' }, '!approve-batch reject-batch'],
  ['batches duplicate', '2074.25', { rows: 2, totalRows: 5, file: 'wages.csv' }, '!approve-new-rows approve-batch reject-batch'],
  ['failedRows', '385.50', { ...parties, rows: 1, totalRows: 5, code: 'PARTY_NOT_FOUND', file: 'wages.csv' }, '!retry-rows dismiss-rows'],
  ['failedRows', '805.50', { rows: 2, totalRows: 5, file: 'wages.csv' }, '!retry-rows dismiss-rows'],
  ['placesDown', '', { place: 'greenbank/kilima-bank', rows: 12, report: 'connection refused' }, 'pause-rail'],
  ['placesDown', '', { place: 'greenbank/kilima-bank', variant: 'operation', operation: 'payout' }, 'pause-rail'],
  ['railsPaused operator', '', { place: 'kilima-bank', by: 'ada', reason: 'maintenance' }, 'resume-rail'],
  ['railsPaused itself', '', { place: 'kilima-bank', reason: 'the password is wrong' }, 'resume-rail'],
  ['floatsLow', '120.00', { place: 'kilima-bank' }, ''],
  ['floatsLow waiting', '900.00', { place: 'kilima-bank', rows: 3 }, ''],
  ['submissions', '2074.25', { place: 'kilima-bank', rows: 5 }, '!upload-response decide-submission:received decide-submission:resend decide-submission:done decide-submission:rejected'],
  ['files', '2074.25', { place: 'kilima-bank', rows: 5 }, '!download decide-submission:rejected'],
  ['files unreachable', '2074.25', { place: 'kilima-bank', rows: 5 }, 'decide-submission:rejected'],
  ['statements', '275.50', { date: '2026-05-04' }, '!accept-statement'],
  ['receivables', '60.00', { ...parties, account: 'green-4' }, '!recover write-off'],
  ...['failing', 'paused'].map(cause => [`webhooks ${cause}`, '', {}, 'disable-webhook']),
  ...['ledger', 'engine', 'restore'].map(cause => [`stops ${cause}`, '', { place: 'greenbank' }, '']),
  ['stops ledger', '', { place: 'greenbank', variant: 'restarted' }, 'resume-ledger'],
  ...['expiring', 'expired'].map(cause => [`keys ${cause}`, '', { client: 'shop', date: '2026-05-04' }, '']),
];

function itemOf([name, amount, facts, offers], i) {
  const [kind, cause] = name.split(' ');
  const offerOf = id => ({ id: id.replace('!', ''), kind: id, label: 'UNWORDED', main: id.startsWith('!'), inputs: [] });
  return { id: `${kind}:${i}`, kind, cause, facts, summary: 'UNWORDED', about: {}, amounts: amount ? [usd(amount)] : [], offers: offers.split(' ').filter(Boolean).map(offerOf) };
}

/** Runs in the page. It writes an item or an explanation as lines, with a main button in double brackets. */
function linesOf(root) {
  const text = e => e.innerText.replace(/\s+/g, ' ').trim();
  const lines = [...root.querySelectorAll('p, caption, tbody tr, ul li')].filter(e => !e.closest('.technical'));
  const buttons = [...root.querySelectorAll('button, .button')].map(b => (b.matches('.main') ? `[[${text(b)}]]` : `[${text(b)}]`));
  const written = e => (e.cells ? `| ${[...e.cells].map(text).join(' | ')} |` : (e.matches('li') ? '! ' : '') + text(e));
  return [...lines.map(written), buttons.join(' ')].filter(Boolean).join('\n');
}

export function texts() {
  test('the texts of every kind of item and action are those of texts.txt', async () => {
    const actions = JSON.parse(readFileSync(file('texts.actions.json'), 'utf8'));
    const route = async c => {
      await c.route('**/api/v1/work/items*', r => r.fulfill({ json: { items: r.request().url().includes('id=') ? [] : cases.map(itemOf), unreadable: [] } }));
      await c.route('**/api/v1/actions/*', r => {
        const id = r.request().url().split('/').pop();
        return r.fulfill({ json: { state: 'WAITING', action: { id, by: 'ada', reason: id + ' it', at: '2026-05-04T12:00:00Z', targets: [], ...actions[id] } } });
      });
    };
    const { page, done } = await open('/', { route });
    const items = page.getByRole('region', { name: 'Needs attention' }).getByRole('listitem');
    await items.first().waitFor();
    await page.evaluate(() => document.querySelectorAll('main [aria-expanded=false]').forEach(menu => menu.click()));
    const read = [];
    for (const [i, item] of (await items.all()).entries()) read.push(`## item: ${cases[i][0]}\n${await item.evaluate(linesOf)}`);
    for (const [name, { effect }] of Object.entries(actions)) {
      await visit(page, '/actions/' + name);
      await page.getByText(name + ' it', { exact: true }).waitFor();
      read.push(`## action: ${await page.locator('h1').innerText()}\n${effect ? await page.locator('.explanation').evaluate(linesOf) : '(its page shows the request)'}`);
    }
    const got = read.join('\n\n') + '\n';
    if (process.env.RECORD) writeFileSync(file('texts.txt'), got);
    assert.doesNotMatch(got, /UNWORDED|undefined/);
    assert.equal(got, readFileSync(file('texts.txt'), 'utf8'));
    await done();
  });
}
