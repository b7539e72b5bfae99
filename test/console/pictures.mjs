// Takes the pictures of docs/guides/operate/console.md from a payhub dev with real payments: node pictures.mjs [FOLDER], see run. With a folder,
// every page is photographed into it, light and dark, at a desk and on a telephone, for somebody to look at.
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { close, open, visit } from './browser.mjs';
import { call, eventually, orphan, pay, stop, stuck } from './hub.mjs';

const docs = new URL('../../docs/images/', import.meta.url).pathname;
const all = process.argv[2];

// What an operator may find in the morning.
const amounts = ['12.00', '250.00', '8.75', '31.40', '5.00', '64.99', '19.90', '7.25'];
const paid = [];
for (const [i, amount] of amounts.entries()) paid.push(await pay({ amount, reference: `invoice-${1041 + i}` }));
const refused = await pay({ amount: '5000.00', reference: 'invoice-1049' }); // there is not so much
await call('POST', '/sim/faults', { kind: 'answer-lost-after-commit', target: 'bluebank/credit', count: 1 });
await call('POST', '/sim/faults', { kind: 'error-5xx', target: 'bluebank/status', share: 1 });
const doubt = await pay({ amount: '42.00', reference: 'invoice-1050' });
const state = (id, wanted) => eventually(`${id} is ${wanted}`, async () => (await call('GET', `/api/v1/transfers/${id}`)).state === wanted);
await state(doubt, 'IN_DOUBT');
const halted = await stuck('the ledger refuses: account 7 is locked', '18.20');
const lost = await orphan('transfer-fulfilled', 'mobile money provider');
for (const id of paid) await state(id, 'COMMITTED');
await state(refused, 'ABORTED');
await call('POST', `/api/v1/transfers/${paid[0]}/refund`, { reason: 'paid twice' }, { 'X-Operator': 'ada' });
const { items: [process_] } = await call('GET', '/api/v1/definitions?processDefinitionId=payment-transfer');

/** Opens a page once it shows a text and its diagram. */
async function shown(path, text, how) {
  const s = await open(path, { name: 'grace', ...how });
  await s.page.locator('main').getByText(text).first().waitFor();
  if (/payments\/|processes\/|instances\//.test(path)) await s.page.locator('.djs-shape').first().waitFor();
  await s.page.evaluate(() => document.fonts.ready);
  return s;
}

async function picture(file, path, text, how = {}) {
  const s = await shown(path, text, { height: 400, ...how }); // the picture is as high as the page
  await s.page.screenshot({ path: file, animations: 'disabled', fullPage: !how.height });
  try { execFileSync('pngquant', ['--force', '--nofs', '--output', file, '128', file]); } catch { console.error(`${file} would be a third of the size with pngquant`); }
  await s.done();
}

if (all) {
  mkdirSync(all, { recursive: true });
  const pages = {
    overview: ['/', 'Needs you'], payments: ['/payments', '42.00'], doubt: [`/payments/${doubt}`, '42.00'], stuck: [`/payments/${halted.id}`, 'account 7 is locked'],
    paid: [`/payments/${paid[1]}`, '250.00'], refused: [`/payments/${refused}`, '5,000.00'], incidents: ['/incidents', 'account 7 is locked'],
    instance: [`/instances/${halted.instance}`, 'Post to the ledger'], messages: ['/inbox', 'transfer-fulfilled'], message: [`/inbox/${lost}`, 'Payments it may be about'],
    processes: ['/processes', 'A transfer whose worker is the test'], workers: ['/workers', 'ams.credit'], actions: ['/actions', 'Who did what'], cluster: ['/cluster', 'All is well'],
  };
  if (process_) pages.process = [`/processes/${process_.processDefinitionKey}`, 'Running now'];
  for (const [name, [path, text]] of Object.entries(pages)) {
    for (const dark of [false, true]) for (const width of [1280, 390]) {
      await picture(join(all, `${name}-${width}${dark ? '-dark' : ''}.png`), path, text, { dark, width }).catch(e => console.error(name, e.message));
    }
  }
} else {
  await picture(docs + 'console-overview.png', '/', 'Needs you', { width: 1280 });
  await picture(docs + 'console-payment.png', `/payments/${halted.id}`, 'account 7 is locked', { width: 1280 });
  await picture(docs + 'console-payments.png', '/payments', '42.00', { width: 1280, dark: true });
  await picture(docs + 'console-telephone.png', `/payments/${halted.id}`, 'account 7 is locked', { width: 390, dark: true, height: 860 });
}
await close();
await stop();
