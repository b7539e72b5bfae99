// Takes the screenshots of docs/guides/operate/work.md from a payhub dev with real payments: node pictures.mjs [FOLDER [REGEXP]], see run.
// With a folder, it takes one of every screen, or of those whose name matches, at the widths of a desktop and a phone.
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { batch } from './batches.mjs';
import { close, open } from './browser.mjs';
import { newFolder, startDemo } from './demo.mjs';
import { payOut, reconcile } from './finance.mjs';
import { approve, call, eventually, orphan, pay, payhub, stop, stuck } from './hub.mjs';
import { user } from './login.mjs';
import { payout } from './models.mjs';
import { approveRefund, receiver } from './record.mjs';
import { arrive } from './suspense.mjs';
import { reviewed } from './tasks.mjs';

const docs = new URL('../../docs/images/', import.meta.url).pathname;
const [all, only = '.'] = process.argv.slice(2);
const state = (id, wanted) => eventually(`${id} is ${wanted}`, async () => (await call('GET', `/api/v1/transfers/${id}`)).state === wanted);

// What an operator may find in the morning.
const amounts = ['12.00', '250.00', '8.75', '31.40', '5.00', '64.99', '19.90', '7.25'];
const paid = [];
for (const [i, amount] of amounts.entries()) paid.push(await pay({ amount, reference: `invoice-${1041 + i}` }));
const refused = await pay({ amount: '5000.00', reference: 'invoice-1049' }); // there is not so much
for (const id of paid) await state(id, 'COMMITTED');
await state(refused, 'ABORTED');
await call('POST', '/sim/faults', { kind: 'answer-lost-after-commit', target: 'bluebank/credit', count: 1 });
await call('POST', '/sim/faults', { kind: 'error-5xx', target: 'bluebank/status', share: 1 });
const doubt = await pay({ amount: '42.00', reference: 'invoice-1050' });
await state(doubt, 'IN_DOUBT');
const halted = await stuck('the ledger rejected the posting: account 7 is locked', '18.20');
const lost = await orphan('transfer-fulfilled', 'mobile money provider');
await call('POST', `/api/v1/transfers/${paid[0]}/refund`, { reason: 'goods returned', amount: { amount: '4.50', currency: 'USD' } }, { 'X-Operator': 'ada' });
await approveRefund(paid[0]);
const { items: [process_] } = await call('GET', '/api/v1/definitions?processDefinitionId=payment-between-accounts');
const [{ date, receipt: right }, { receipt: wrong }] = [await payOut('120.00'), await payOut('35.50'), await payOut('9.00')];
const run = await reconcile('greenbank', date, `Reference,Description,Debit,Credit,Balance,Currency
${right},Payout,120.00,,4880.00,USD\n${wrong},Payout,53.50,,4826.50,USD\nFT2615,Transfer,,75.00,4901.50,USD\n,Bank charges,2.50,,4899.00,USD\n`);

await arrive('Achieng Otieno', 'green-1', '150.00');
await arrive('Baraka Mwangi', 'school fees', '75.25');
const bounced = await pay({ amount: '60.00', reference: 'wages-0412', payee: '254700000111', headers: { 'X-PayeeDFSP-ID': 'simrail' } });
await state(bounced, 'COMMITTED');
await call('POST', `/api/v1/transfers/${bounced}/return`, { returnId: 'RT26001', reason: 'the account is closed' }, { 'X-Operator': 'ada' });
await approve('the account is closed');

/** Opens a page and waits for a text and its diagram. click names a button or summary to press then. */
async function shown(path, text, { click, ...how }) {
  const s = await open(path, { name: 'grace', ...how });
  await s.page.locator('main').getByText(text).first().waitFor();
  if (/payments\/|processes\/|instances\//.test(path)) await s.page.locator('.djs-shape').first().waitFor();
  if (click) await s.page.locator('main :is(button, summary)', { hasText: click }).first().click();
  await s.page.evaluate(() => scrollTo(0, 0));
  await eventually('the page has loaded', async () => !await s.page.locator('.pulse').count());
  await s.page.evaluate(() => document.fonts.ready);
  return s;
}

async function picture(file, path, text, how = {}) {
  const s = await shown(path, text, how);
  await s.page.screenshot({ path: file, animations: 'disabled', fullPage: !how.height && !await s.page.getByRole('dialog').count() });
  try { execFileSync('pngquant', ['--force', '--nofs', '--output', file, '128', file]); } catch { console.error(`${file} would be a third of the size with pngquant`); }
  await s.done();
}

if (all) {
  mkdirSync(all, { recursive: true });
  const notified = await pay({ amount: '15.00', reference: 'invoice-1051', payee: '27719999999', headers: { 'X-CallbackURL': await receiver() } });
  const hook = await receiver();
  await call('POST', '/v1/webhooks', { url: hook }, { 'Platform-TenantId': 'greenbank', 'Idempotency-Key': 'shop' });
  const started = await payout();
  await payhub('deploy', new URL('../../examples/manual-review', import.meta.url).pathname);
  await call('POST', '/v2/process-instances', {
    processDefinitionId: 'manual-review', variables: { ...reviewed, payment: reviewed },
  });
  const wages = await batch('wages-may.csv', ['27713803912', '27719999999']);
  const { items: [{ id: mismatch }] } = await call('GET', '/api/v1/breaks?kind=different-amount');
  await call('POST', '/api/v1/breaks/assign', { ids: [mismatch], assignee: 'amina', reason: 'she is in touch with the provider' }, { 'X-Operator': 'ada' });
  const first = kind => eventually(`there are ${kind}`, async () => (await call('POST', `/v2/${kind}/search`, {})).items[0]);
  const [evaluation, task] = [await first('decision-instances'), await first('user-tasks')];
  const { action } = (await call('GET', '/api/v1/actions')).items.find(item => item.action.kind === 'refund');
  const instance = `/instances/${started.processInstanceKey}`;
  const pages = {
    overview: ['/', 'Needs attention', { route: c => c.route('**/v2/authentication/me', r => r.fulfill({ json: user })) }],
    payments: ['/payments', '42.00'], doubt: [`/payments/${doubt}`, '42.00'], stuck: [`/payments/${halted.id}`, 'account 7 is locked'],
    cancel: [`/payments/${halted.id}`, 'account 7 is locked', { click: 'Stop the flow' }], refunded: [`/payments/${paid[0]}`, 'Partially refunded', { click: 'Journal' }],
    failed: [`/payments/${notified}`, 'Delivered'], incidents: ['/incidents', 'account 7 is locked'], instance: [instance, 'Notify each recipient'],
    migrate: [instance, 'Notify each recipient', { click: 'Migrate' }], messages: ['/inbox', 'transfer-fulfilled'], message: [`/inbox/${lost}`, 'Possible matches'],
    processes: ['/processes', 'payment-between-accounts'], deploy: ['/processes', 'payment-between-accounts', { click: 'Deploy' }], process: [`/processes/${process_.processDefinitionKey}`, 'Active instances'],
    decisions: ['/decisions', 'Evaluated'], decision: [`/decisions/${evaluation.decisionDefinitionKey}?evaluation=${evaluation.decisionEvaluationInstanceKey}`, 'Hit policy'],
    batches: ['/batches', 'wages-may.csv'], batch: [`/batches/${wages}`, 'Failed rows'], tasks: ['/tasks', 'Review large payment'], task: [`/tasks/${task.userTaskKey}`, 'Comment'],
    reconciliations: ['/reconciliations', 'greenbank'], reconciliation: [`/reconciliations/${run.id}`, 'Totals'], search: ['/search?q=27710101999', '15.00'],
    breaks: ['/breaks', 'Rail simrail'], break: [`/breaks/${mismatch}`, 'in touch'], days: ['/days', date], accounts: ['/accounts', 'green-1'], account: ['/accounts/greenbank/green-1', 'Counterparty'],
    day: [`/days/greenbank/${date}`, 'Closing position', { click: 'Journal for' }], sign: [`/days/greenbank/${date}`, 'Closing position', { click: 'Sign' }],
    workers: ['/workers', 'payhub.payment.deliver'], actions: ['/actions', 'goods returned'], action: [`/actions/${action.id}`, 'goods returned'], cluster: ['/cluster', 'Zeebe API'],
    returned: [`/payments/${bounced}`, 'RT26001'], suspense: ['/suspense', 'Baraka'],
    pay: ['/pay', 'The same request with curl'], webhooks: ['/webhooks', hook], doctor: ['/doctor', /\w/],
    places: ['/places', 'greenbank/simrail'], docs: ['/../docs', 'Test numbers', { height: 900 }],
  };
  for (const [name, [path, text, how]] of Object.entries(pages)) {
    if (!name.match(only)) continue;
    await picture(join(all, `${name}.png`), path, text, how);
    await picture(join(all, `${name}-phone.png`), path, text, { ...how, width: 390 });
  }
} else {
  await picture(docs + 'console-payment.png', `/payments/${paid[0]}`, 'Partially refunded', { height: 1130 });
  await picture(docs + 'console-payments.png', '/payments', '42.00', { dark: true, height: 900 });
  await picture(docs + 'console-day-close.png', `/days/greenbank/${date}`, 'Closing position', { height: 660 });
  const file = `request_id,payer_identifier_type,payer_identifier,payee_identifier_type,payee_identifier,payee_name,payee_dfsp_id,amount,currency
1,msisdn,27710101999,msisdn,27713803912,Ben Blue,bluebank,120.00,USD
2,msisdn,27710101999,msisdn,27719999999,Sipho Dlamini,bluebank,95.50,USD
3,msisdn,27710101999,msisdn,254700000111,Sam Simulated,simrail,80.00,USD`;
  const draft = await call('POST', '/api/v1/batches', { tenantId: 'greenbank', fileName: 'wages-may.csv', content: btoa(file) }, { 'X-Operator': 'ada' });
  await picture(docs + 'console-payroll.png', `/batches/${draft.batchId}`, 'No account has this number', { height: 900 });
  await picture(docs + 'console-telephone.png', `/payments/${halted.id}`, 'account 7 is locked', { width: 390, dark: true, height: 860 });
  const demo = await startDemo(newFolder());
  await picture(docs + 'console-demo.png', '/', 'Book a break', { origin: demo.origin, height: 972 });
  await demo.stop();
}
await close();
await stop();
