// One browser for the whole test. Each page notes what must never happen: errors, dialogs, breaches of the page's policy.
import axe from 'axe-core';
import { chromium } from 'playwright-core';
import assert from 'node:assert/strict';
import * as hub from './hub.mjs';
import { hubsWithLogin, signIn } from './identity.mjs';

const flags = ['--headless', '--disable-gpu', '--disable-quic', '--no-first-run', '--disable-background-networking', '--disable-component-update', '--disable-sync'];
if (process.getuid?.() === 0) flags.push('--no-sandbox');
const browser = await chromium.launch({ executablePath: process.env.CHROMIUM, args: flags });

/** Opens a page of the console in a session of its own, as a user of identity.mjs if the hub has a login.
 * done() says that nothing bad happened, and closes it. */
export async function open(path, { dark = false, name = '', width = 1440, height = 900, timezoneId, route, allow, origin = hub.origin } = {}) {
  const context = await browser.newContext({ viewport: { width, height }, colorScheme: dark ? 'dark' : 'light', locale: 'en', timezoneId, serviceWorkers: 'block' });
  context.setDefaultTimeout(Number(process.env.CONSOLE_TIMEOUT_MS ?? 120_000));
  const bad = [];
  await context.exposeFunction('reportBreach', text => bad.push('policy: ' + text));
  await context.addInitScript(who => {
    document.addEventListener('securitypolicyviolation', e => window.reportBreach(`${e.violatedDirective} ${e.blockedURI} ${e.sample}`));
    if (who) localStorage.setItem('payhub.operator', who);
  }, name);
  const notForStaff = hubsWithLogin.get(origin);
  if (notForStaff) await signIn(context, origin, name || 'dev');
  context.on('request', r => {
    const request = `${r.method()} ${new URL(r.url()).pathname}`;
    if (notForStaff?.some(pattern => pattern.test(request))) bad.push('no role of staff allows ' + request);
  });
  if (route) await route(context);
  const page = await context.newPage();
  page.on('dialog', d => { bad.push('dialog: ' + d.message()); d.dismiss().catch(() => {}); });
  page.on('pageerror', e => bad.push('error: ' + e.stack));
  const isProbe = m => /\/(v2\/authentication\/me|sim\/demo)$/.test(m.location().url); // a hub may have no login, and no demo
  page.on('console', m => { if (m.type() === 'error' && !isProbe(m) && !(allow ?? /$^/).test(m.text())) bad.push(`console: ${m.text()} (${m.location().url})`); });
  await page.goto(`${origin}/console${path}`);
  return {
    page, context, bad,
    async done() {
      assert.deepEqual(bad, []);
      await context.close();
    },
  };
}

/** Goes to another page of the console as a link does, which takes less than loading it anew. */
export function visit(page, path) {
  return page.evaluate(to => { history.pushState(null, '', to); dispatchEvent(new PopStateEvent('popstate')); }, '/console' + path);
}

/** Checks that a page fits a phone as it stands. With CONSOLE_PICTURES=FOLDER, it also saves the page at both widths. */
export async function fits(page, name) {
  const folder = process.env.CONSOLE_PICTURES;
  for (const size of [{ width: 390, height: 800 }, page.viewportSize()]) {
    await page.setViewportSize(size);
    if (folder) await page.screenshot({ path: `${folder}/${name}-${size.width}.png`, fullPage: true });
    assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), `${name} scrolls sideways at ${size.width} px`);
  }
}

/** What axe finds that is serious, in words. */
export async function offences(page) {
  if (!await page.evaluate(() => !!window.axe)) { // The page's policy allows no script, so the browser itself puts it in.
    const session = await page.context().newCDPSession(page);
    await session.send('Runtime.evaluate', { expression: axe.source });
  }
  const found = await page.evaluate(() => window.axe.run(document, { resultTypes: ['violations'], runOnly: ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa'] }));
  return found.violations.filter(v => v.impact === 'serious' || v.impact === 'critical').map(v => `${v.id}: ${v.nodes.slice(0, 3).map(n => n.html.slice(0, 160) + ' ' + n.any.map(a => a.message).join(' ')).join(' | ')}`);
}

export const close = () => browser.close();
