// Tests the site in dist/docs, opened from disk, and its build on a small checkout.
/* global document, mermaid */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { after, afterEach, test } from 'node:test';
import { chromium } from 'playwright-core';

const root = path.resolve(import.meta.dirname, '../..');
const site = `${root}/dist/docs`;
const read = (file) => fs.readFileSync(file, 'utf8');
const files = fs.readdirSync(site, { recursive: true }).filter((file) => file.endsWith('.html'));

const args = ['--headless', '--disable-gpu', '--disable-quic', '--no-first-run', '--disable-background-networking', '--disable-component-update', '--disable-sync'];
const browser = await chromium.launch({ executablePath: process.env.CHROMIUM, args });
const page = await browser.newPage();
page.setDefaultTimeout(120_000);
const open = (file) => page.goto(`file://${site}/${file}`);
const errors = [];
page.on('pageerror', (error) => errors.push(error.message));
page.on('console', (message) => message.type() === 'error' && errors.push(message.text()));
afterEach(() => assert.deepEqual(errors.splice(0), []));
after(() => browser.close());

test('no page loads anything from another host', () => {
  const outside = /<(script|link|img|iframe)\b[^>]*\b(src|href)="(https?:)?\/\//;
  assert.deepEqual(files.filter((file) => outside.test(read(`${site}/${file}`))), []);
});

test('a diagram is drawn, and all diagrams are valid', async () => {
  await open('docs/concepts/paid-once.html');
  await page.locator('svg[aria-roledescription=sequence]').first().waitFor();
  const parse = (html) => mermaid.parse(Object.assign(document.createElement('pre'), { innerHTML: html }).textContent);
  for (const file of files) {
    for (const [, source] of read(`${site}/${file}`).matchAll(/<pre class="mermaid"[^>]*>([^<]*)/g)) {
      await assert.doesNotReject(page.evaluate(parse, source), file);
    }
  }
});

test('a question finds its page, although no page has all of its words', async () => {
  await open('docs/README.html');
  await page.locator('input[name=q]').fill('how do I connect my mpesa paybill, please');
  await page.keyboard.press('Enter');
  await page.locator('#results li:nth-child(-n+3) a[href*="integrate/mpesa.html"]').click();
  assert.match(await page.locator('nav .current-page').innerText(), /M-PESA/);
});

test('a topic finds its guide first, and the name of an alert finds its section', async () => {
  const firstResults = { backup: /operate\/backup\.html/, BackupOld: /operate\/alerts\.html#backupold/ };
  for (const [query, expected] of Object.entries(firstResults)) {
    await open(`search.html?q=${query}`);
    assert.match(await page.locator('#results a').first().getAttribute('href'), expected);
  }
});

test('the reference of /v1 has every operation, and fits a phone', async () => {
  const source = 'hub/internal/clients/v1/rest/openapi.yaml';
  await page.setViewportSize({ width: 390, height: 844 });
  await open(`${source}.html`);
  assert.equal(await page.locator('#routes h3').count(), read(`${root}/${source}`).match(/^ {6}operationId:/gm).length);
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 390);
});

test('broken links fail the build, and a new page or a link to a source file does not', (t) => {
  const checkout = fs.mkdtempSync(`${tmpdir()}/payhub-site-`);
  t.after(() => fs.rmSync(checkout, { recursive: true }));
  const content = {
    'README.md': '# Home\n\n[a](lost.md) [b](code/lost.go) [c](docs/new.md#lost) [d](#lost) ![e](lost.png)\n',
    'docs/README.md': '# Index\n',
    'docs/new.md': '# New\n\n[a](../code/main.go) [b](../code/) [c](#10-v1--more)\n\n## 10. `/v1` & more\n\n```csv\na,b\n```\n',
    'code/main.go': 'package main\n',
  };
  for (const [file, text] of Object.entries(content)) {
    fs.mkdirSync(path.dirname(`${checkout}/${file}`), { recursive: true });
    fs.writeFileSync(`${checkout}/${file}`, text);
  }
  const { status, stderr } = spawnSync(`${root}/deploy/site/build`, [checkout], { encoding: 'utf8' });
  assert.equal(status, 1, stderr);
  assert.equal(stderr.match(/WARNING.*lost/g)?.length, 5, stderr);
  assert.equal(stderr.match(/WARNING/g).length, 5, stderr);
  assert.match(read(`${checkout}/dist/docs/docs/new.html`), /href="\.\.\/code\/main\.go\.html"/);
});
