// Processes and decisions: diagrams, download, deployment, migration and matched rules.
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { fits, open } from './browser.mjs';
import { approve, call, eventually, paid, payhub } from './hub.mjs';

const local = name => new URL(name, import.meta.url).pathname;

/** Starts an instance of elements.bpmn, and returns once the operations store has it at its multi-instance task. */
export async function payout() {
  await payhub('deploy', local('elements.bpmn'), local('limits.dmn'));
  const instance = await call('POST', '/v2/process-instances', { processDefinitionId: 'payout', variables: { total: 150 } });
  await eventually('the task is reached', async () => (await call('GET', `/api/v1/instances/${instance.processInstanceKey}/history`)).items.some(e => e.elementId === 'notify'));
  return instance;
}

/** The zoom of the diagram, and the ids of the events that a counter overlaps. */
function measure() {
  const events = [...document.querySelectorAll('.djs-shape > .djs-visual > circle:first-child')];
  const signs = [...document.querySelectorAll('.sign')].map(s => s.getBoundingClientRect());
  const covered = events.filter(e => {
    const a = e.getBoundingClientRect();
    return signs.some(b => Math.min(a.right, b.right) - Math.max(a.left, b.left) > 2 && Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 2);
  });
  return { zoom: document.querySelector('.viewport').getCTM().a, covered: covered.map(e => e.closest('.djs-shape').dataset.elementId) };
}

/** Those of some elements that are not visible, or else the activities that a sequence flow runs through. */
function misdrawn(ids) {
  const visual = id => document.querySelector(`[data-element-id="${id}"] > .djs-visual`);
  const hidden = ids.filter(id => !visual(id)?.checkVisibility());
  if (hidden.length) return hidden;
  const points = ids.flatMap(id => {
    const path = visual(id).parentElement.matches('.djs-connection') && visual(id).querySelector(':scope > path');
    return path ? Array.from({ length: 50 }, (_, i) => path.getPointAtLength(path.getTotalLength() * i / 50).matrixTransform(path.getScreenCTM())) : [];
  });
  return ids.filter(id => {
    const box = visual(id).querySelector(':scope > rect')?.getBoundingClientRect();
    return box && points.some(p => p.x > box.left + 4 && p.x < box.right - 4 && p.y > box.top + 16 && p.y < box.bottom - 16);
  });
}

/** Deploys a file in the open dialog. The first attempt only requests the approval of a second user. */
async function deployApproved(dialog, name, text) {
  await dialog.getByLabel('BPMN, DMN').setInputFiles({ name, mimeType: 'application/xml', buffer: Buffer.from(text) });
  await dialog.getByRole('button', { name: 'Deploy' }).click();
  await dialog.getByRole('alert').getByText('needs a second user\'s approval').waitFor();
  await approve('DeployResource at the engine');
  await dialog.getByRole('button', { name: 'Deploy' }).click();
}

export function models() {
  test('a large diagram opens with readable labels, and counters cover no event', async () => {
    const { instances } = await call('GET', `/api/v1/transfers/${(await paid({ amount: '1.13' })).transactionId}`);
    const s = await open(`/processes/${instances[0].processDefinitionKey}`);
    await s.page.locator('.sign').first().waitFor();
    const { zoom, covered } = await s.page.evaluate(measure);
    assert.ok(zoom * 12 >= 11, `labels are ${zoom * 12} px high`);
    assert.deepEqual(covered, []);
    await s.done();
  });

  test('the live diagram shows a join, a multi-instance task and a collapsed sub-process', async () => {
    const { processInstanceKey } = await payout();
    const s = await open(`/instances/${processInstanceKey}`);
    await s.page.getByTitle('3 active').waitFor();
    for (const id of ['total_join', 'screen_join']) await s.page.locator(`.went[data-element-id="${id}"]`).waitFor({ state: 'attached' });
    assert.deepEqual((await s.page.evaluate(measure)).covered, []);
    await s.page.locator('.bjs-drilldown').click();
    await s.page.locator('.went[data-element-id="screen_start"]').waitFor();
    // The sub-process stays open when the page polls. The first response is on the screen by the time of the second.
    for (let poll = 0; poll < 2; poll++) await s.page.waitForResponse(/\/history/);
    await s.page.locator('.bjs-breadcrumbs').getByText('Payout to several recipients').click();
    await s.page.locator('.here[data-element-id="notify"]').waitFor();
    await s.done();
  });

  test('a model without coordinates is laid out, and can be saved with its layout', async () => {
    await payhub('deploy', local('undrawn.bpmn'));
    const { processInstanceKey } = await call('POST', '/v2/process-instances', { processDefinitionId: 'undrawn', variables: { total: 150 } });
    await eventually('the task is reached', async () => (await call('GET', `/api/v1/instances/${processInstanceKey}/history`)).items.some(e => e.elementId === 'score'));
    const s = await open(`/instances/${processInstanceKey}`);
    await s.page.locator('.here[data-element-id="checks"]').waitFor();
    await s.page.getByRole('button', { name: 'Fit' }).click();
    const outer = 'ordered to_hold hold to_large large to_checks small checks failed to_rejected rejected to_pay pay to_paid paid late to_remind remind';
    assert.deepEqual(await s.page.evaluate(misdrawn, outer.split(' ')), []);
    await fits(s.page, 'layout');
    await s.page.locator('.bjs-drilldown').click();
    await s.page.locator('.here[data-element-id="score"]').waitFor();
    assert.deepEqual(await s.page.evaluate(misdrawn, ['begun', 'to_score', 'score', 'to_review', 'review']), []);

    const [download] = await Promise.all([s.page.waitForEvent('download'), s.page.getByRole('link', { name: 'Save with this layout' }).click()]);
    const saved = await readFile(await download.path(), 'utf8');
    for (const kept of [/bpmnElement="score"/, /taskDefinition type="test.score"/, /<process id="first"/]) assert.match(saved, kept);
    await s.done();
  });

  test('internal flows are listed apart from business flows', async () => {
    const s = await open('/processes');
    const business = s.page.getByRole('table', { name: 'Business flows' });
    await business.getByText('payment-between-accounts', { exact: true }).waitFor();
    assert.equal(await business.getByText('callback-delivery').count(), 0);
    await s.page.getByRole('main').getByRole('searchbox').fill('callback');
    await s.page.getByRole('table', { name: 'Internal flows' }).getByText('callback-delivery').waitFor();
    await s.done();
  });

  test('a flow is downloaded, changed and deployed, and an instance is migrated to the new version', async () => {
    const { processInstanceKey, processDefinitionKey } = await payout();
    const s = await open(`/processes/${processDefinitionKey}`, { allow: /status of 40[09]/ });
    const [download] = await Promise.all([s.page.waitForEvent('download'), s.page.getByRole('link', { name: 'Download BPMN' }).click()]);
    const xml = await readFile(await download.path(), 'utf8');
    assert.equal(xml, await readFile(local('elements.bpmn'), 'utf8'));

    await s.page.getByRole('main').getByRole('link', { name: 'Flows' }).click();
    await s.page.getByRole('button', { name: 'Deploy' }).click();
    const dialog = s.page.getByRole('dialog');
    const deploy = text => deployApproved(dialog, download.suggestedFilename(), text);
    await deploy(xml.slice(0, 500));
    await dialog.getByRole('alert').getByText('payout.bpmn').waitFor();
    await deploy(xml.replaceAll('"notify"', '"send_sms"').replace('Notify each recipient', 'Send an SMS'));
    const target = (await dialog.getByRole('link', { name: /^payout, version/ }).getAttribute('href')).split('/').pop();
    await eventually('the version is listed', () => call('GET', `/api/v1/definitions/${target}`));

    await s.page.goto(s.page.url().replace('/processes', `/instances/${processInstanceKey}`));
    await s.page.getByRole('button', { name: 'Migrate' }).click();
    await dialog.getByText('Map every active element').waitFor();
    await dialog.getByLabel('Notify each recipient').selectOption({ label: 'Send an SMS' });
    await dialog.getByLabel('Reason').fill('l’étape a changé');
    await dialog.getByRole('button', { name: 'Migrate' }).click();
    await s.page.getByRole('heading', { name: 'Migration' }).waitFor();
    await s.page.getByText('l’étape a changé').waitFor();
    await s.page.getByText('notify → send_sms').waitFor();
    await approve('l’étape a changé');
    await eventually('the instance is migrated', async () => (await call('GET', `/api/v1/instances/${processInstanceKey}`)).processDefinitionKey === target);
    await s.done();
  });

  test('an instance links to its evaluation, whose matched rule is highlighted', async () => {
    const { processInstanceKey } = await payout();
    const s = await open(`/instances/${processInstanceKey}`);
    await s.page.getByRole('table', { name: 'Evaluations' }).getByRole('link').click();
    await s.page.getByRole('region', { name: 'Evaluation' }).getByText('Rule 2').waitFor();
    await s.page.locator('tr.matched [data-row-id="over_limit"]').first().waitFor();
    assert.equal(await s.page.locator('tr.matched').count(), 1);
    await s.page.getByRole('main').getByRole('link', { name: 'Decisions' }).click();
    await s.page.getByRole('table', { name: 'Decisions' }).getByText('Payment limit').waitFor();
    await s.done();
  });

  test('a DMN 1.5 expression is displayed as text', async () => {
    const s = await open('/decisions', { allow: /status of 409/ });
    await s.page.getByRole('button', { name: 'Deploy' }).click();
    await deployApproved(s.page.getByRole('dialog'), 'greeting.dmn', `<definitions xmlns="https://www.omg.org/spec/DMN/20230324/MODEL/" id="greetings" name="Greetings" namespace="test">
        <decision id="greeting" name="Greeting"><variable name="greeting" /><literalExpression><text>"&lt;b>hello&lt;/b>"</text></literalExpression></decision></definitions>`);
    await s.page.getByRole('status').getByRole('button', { name: 'Close' }).click();
    await s.page.getByRole('link', { name: 'Greeting' }).click();
    await s.page.getByText('"<b>hello</b>"').waitFor();
    await s.done();
  });
}
