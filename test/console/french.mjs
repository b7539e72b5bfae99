// The demo's screens in French, with failures and dialogs. English may be only in users' own texts, commands and technical details.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { open, visit } from './browser.mjs';
import { newFolder, startDemo } from './demo.mjs';
import { inFrench } from './facts.mjs';
import { eventually } from './hub.mjs';

/** Words that French lacks, and that few English sentences or labels do without. */
const english = new RegExp(`(?<![\\p{L}\\d_.:/'’-])(${[
  'the', 'is', 'are', 'was', 'has', 'have', 'not', 'no', 'of', 'to', 'from', 'with', 'and', 'for', 'by', 'at', 'in', 'it', 'its', 'be', 'must',
  'cannot', 'payments?', 'payee', 'payouts?', 'accounts?', 'amount', 'fees?', 'hold', 'book', 'look', 'paid', 'failed', 'rejected', 'accepted',
  'refund', 'unknown', 'yes', 'done', 'rows?', 'healthy', 'check', 'run',
].join('|')})(?![\\p{L}\\d_/'’-]|[.:]\\S)`, 'iu');

/** Runs in the page. It returns each text that a user can read, with everything unfolded but the technical details. */
function readTexts() {
  for (const details of document.querySelectorAll('details:not(.technical)')) details.open = true;
  const isExempt = e => e.closest('.technical, code, pre, .mono, .bjs-powered-by, option, script, style');
  const texts = [], walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  while (walker.nextNode()) {
    const parent = walker.currentNode.parentElement;
    if (!isExempt(parent) && parent.checkVisibility()) texts.push(walker.currentNode.data);
  }
  for (const e of document.querySelectorAll('[aria-label], [title], [placeholder]')) if (!isExempt(e)) texts.push(e.ariaLabel, e.title, e.placeholder);
  return texts.filter(Boolean);
}

/** The values of some fields anywhere in a response. */
function valuesOf(value, names) {
  if (value === null || typeof value !== 'object') return [];
  return Object.entries(value).flatMap(([name, member]) => (names.includes(name) && typeof member === 'string' ? [member] : valuesOf(member, names)));
}

export function french() {
  test('the screens in French have no English outside users’ own texts and the technical details', async t => {
    const hub = await startDemo(newFolder());
    t.after(() => hub.stop());
    const list = async path => (await hub.get('/api/v1' + path)).items;
    const { page, done } = await open('/', { origin: hub.origin, name: 'approver', route: inFrench, allow: /40\d|422/ });
    const [payments, actions, breaks, runs] = await Promise.all(['/transfers?limit=200', '/actions', '/breaks', '/reconciliations'].map(list));
    const own = [
      ...valuesOf([payments, breaks], ['note', 'descriptionText', 'payerName', 'payeeName', 'clientRefId']), ...actions.map(a => a.action.reason),
      ...valuesOf(payments.map(x => x.details.returns), ['reason']), 'Fee income', 'Tariff',
    ].sort((a, b) => b.length - a.length);
    const found = new Set();
    async function read(where) {
      await eventually(where + ' is loaded', () => page.evaluate(() => !!document.querySelector('main h1, main .trouble') && !document.querySelector('.pulse')));
      for (const text of await page.evaluate(readTexts)) {
        const rest = own.reduce((left, theirs) => left.replaceAll(theirs, ''), text).replace(/«.*?»/gs, '');
        if (english.test(rest)) found.add(`${where.replace(/[\da-f-]{16,}/, '…')}: ${text.trim()}`);
      }
    }
    async function readDialog(where, name, fill = async () => {}) {
      await page.getByRole('button', { name, exact: true }).first().click();
      await fill(page.getByRole('dialog'));
      await page.locator('dialog :is(.explanation, [role=alert])').first().waitFor();
      await read(`${where}, ${name}`);
    }
    const go = async path => { await visit(page, path); await read(path); };
    const close = () => page.keyboard.press('Escape');

    const caseOf = x => [x.state, x.details.summary.kind, x.details.summary.reasonCode, x.details.summary.undone, !!x.details.suspense].join();
    const cases = [...new Map(payments.map(x => [caseOf(x), x])).values()];
    assert.ok(['ABORTED', 'IN_DOUBT'].every(state => cases.some(x => x.state === state)));
    const flows = await list('/definitions');
    for (const path of [
      '/', '/payments', '/payments?requests=true', '/payments?amount=1.250', '/payments/none', '/pay', '/batches', '/suspense', '/tasks', '/inbox',
      '/places', '/actions', '/reconciliations', '/breaks', '/days', '/accounts', '/accounts/greenbank/green-2', '/processes', '/decisions',
      '/webhooks', '/keys', '/incidents', '/workers', '/cluster', '/doctor', '/search?q=Acacia', '/nowhere',
      ...cases.map(x => '/payments/' + x.transactionId), ...new Map(actions.map(a => [a.action.kind, '/actions/' + a.action.id])).values(),
      '/batches/' + actions.find(a => a.state === 'WAITING').action.targets[0].batchId, '/breaks/' + breaks[0].id, '/reconciliations/' + runs[0].id,
      `/days/greenbank/${runs[0].date}`, '/processes/' + flows.find(d => d.processDefinitionId === 'refund').processDefinitionKey,
    ]) await go(path);

    await go('/payments/' + cases.find(x => x.state === 'IN_DOUBT').transactionId);
    await readDialog('a doubt', 'Statuer', dialog => dialog.getByRole('radio').nth(1).check());
    await close();
    await go('/payments/' + cases.find(x => caseOf(x) === 'COMMITTED,transfer,,,false').transactionId);
    await readDialog('an unknown account', 'Corriger', dialog => dialog.getByRole('textbox').first().fill('none'));
    await close();
    for (const amount of ['0', '9 999', '1,00']) {
      await readDialog('a refund of ' + amount, 'Rembourser', async dialog => {
        await dialog.locator('.explanation').waitFor();
        await Promise.all([page.waitForResponse(/dryRun/), dialog.getByLabel('Montant').fill(amount)]);
      });
      if (amount !== '1,00') await close();
    }
    await page.getByRole('dialog').getByLabel('Motif').fill('cassé');
    await page.locator('dialog button[type=submit]:enabled').click();
    await page.getByRole('dialog').getByRole('status').waitFor();
    await read('the result of a refund');
    await close();
    await go('/actions/' + actions.find(a => a.state === 'WAITING').action.id);
    await readDialog('a payroll', 'Approuver');
    await close();
    await go('/accounts');
    await readDialog('an account', 'Bloquer');
    await close();
    await go('/places');
    await readDialog('a rail', 'Mettre en pause');
    assert.deepEqual([...found], []);
    await done();
  });
}
