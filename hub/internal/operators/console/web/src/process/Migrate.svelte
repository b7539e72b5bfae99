<script lang="ts">
  // Migrates one instance, or all of a definition. A batch operation is used even for one, because it is audited and can need approval.
  import { once } from '../act/once';
  import { post } from '../api/call';
  import * as payhub from '../api/payhub';
  import { type Problem, problemOf } from '../api/problem';
  import { tokens } from '../flow/path';
  import { load } from '../load.svelte';
  import Answer from '../parts/Answer.svelte';
  import Dialog from '../parts/Dialog.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { go, part, to } from '../route.svelte';
  import { t } from '../texts/index.svelte';
  import { type Element, elementsOf } from './elements';

  let { definition, instance, close }: { definition: string; instance?: string; close: () => void } = $props();
  const idempotencyKey = once();

  const source = load(async s => {
    const [detail, xml, all, history] = await Promise.all([
      payhub.definition(definition, s), payhub.model(definition), payhub.definitions({ limit: 1000 }, s), instance ? payhub.history(instance, s) : undefined,
    ]);
    const active = history ? tokens(history.items).map(x => x.elementId) : detail.elements.filter(e => e.active).map(e => e.elementId);
    const foreign = (id: string) => Number(id !== detail.processDefinitionId);
    const targets = all.items.filter(d => d.processDefinitionKey !== definition).sort((a, b) =>
      foreign(a.processDefinitionId) - foreign(b.processDefinitionId) || a.processDefinitionId.localeCompare(b.processDefinitionId) || b.version - a.version);
    const newer = targets.find(d => !foreign(d.processDefinitionId) && d.version > detail.version);
    return { detail, targets, newer, active: new Set(active), elements: elementsOf(xml, detail.processDefinitionId) };
  });

  let chosen = $state<string>();
  const targetKey = $derived(chosen ?? source.data?.newer?.processDefinitionKey ?? '');
  const target = load(async () => {
    const d = source.data?.targets.find(x => x.processDefinitionKey === targetKey);
    return d && { key: d.processDefinitionKey, elements: elementsOf(await payhub.model(d.processDefinitionKey), d.processDefinitionId) };
  });
  const candidates = (e: Element) => (target.data?.key === targetKey ? target.data.elements.filter(x => x.type === e.type) : []);

  /** The operator's choices. Any other element is mapped to the one with the same id and type. */
  let overrides = $state.raw(new Map<string, string>());
  const mapped = (e: Element) => overrides.get(e.id) ?? candidates(e).find(x => x.id === e.id)?.id ?? '';
  const active = $derived(source.data?.elements.filter(e => source.data?.active.has(e.id)) ?? []);
  const others = $derived(source.data?.elements.filter(e => !source.data?.active.has(e.id)) ?? []);
  const complete = $derived(target.data?.key === targetKey && active.every(mapped));

  let reason = $state('');
  let busy = $state(false);
  let problem = $state.raw<Problem>();

  async function submit(e: SubmitEvent) {
    e.preventDefault();
    busy = true;
    problem = undefined;
    try {
      const mappingInstructions = [...active, ...others].filter(mapped).map(x => ({ sourceElementId: x.id, targetElementId: mapped(x) }));
      const { batchOperationKey } = await post<{ batchOperationKey: string }>('/v2/process-instances/migration', {
        filter: { processDefinitionKey: definition, processInstanceKey: instance },
        migrationPlan: { targetProcessDefinitionKey: targetKey, mappingInstructions },
      }, {}, { 'X-CorrelationID': idempotencyKey, 'X-Reason': String.fromCharCode(...new TextEncoder().encode(reason)) }); // a header value is bytes
      go(to('/actions/' + part(batchOperationKey)));
    } catch (thrown) {
      problem = problemOf(thrown);
    }
    busy = false;
  }
</script>

{#snippet row(e: Element)}
  <label class="map"><span class="wrap">{e.name}</span>
    <select bind:value={() => mapped(e), id => { overrides = new Map(overrides).set(e.id, id); }}>
      <option value="">{t('migrate.unmapped')}</option>
      {#each candidates(e) as x (x.id)}<option value={x.id}>{x.name}</option>{/each}
    </select>
  </label>
{/snippet}

<Dialog title={t('migrate.title')} {close} wide>
  <Answer of={source}>
    {#snippet children({ detail, targets })}
      <form class="stack" onsubmit={submit}>
        <p class="soft wrap">{t(instance ? 'instance.process' : 'migrate.subject.all', { name: detail.processDefinitionId, version: detail.version })}{instance ? `, ${instance}` : ''}</p>
        <label><span>{t('migrate.target')}</span>
          <select required bind:value={() => targetKey, key => { chosen = key; overrides = new Map(); }}>
            <option value=""></option>
            {#each targets as d (d.processDefinitionKey)}<option value={d.processDefinitionKey}>{t('instance.process', { name: d.processDefinitionId, version: d.version })}</option>{/each}
          </select>
        </label>
        {#if target.problem}<Trouble problem={target.problem} again={target.again} />{/if}
        {#if target.data}
          <fieldset><legend class="label">{t('migrate.mapping')}</legend>{#each active as e (e.id)}{@render row(e)}{/each}</fieldset>
          {#if others.length}<details><summary>{t('migrate.others')} <span class="count">{others.length}</span></summary>{#each others as e (e.id)}{@render row(e)}{/each}</details>{/if}
          {#if !complete}<p class="wait" role="status">{t('migrate.missing')}</p>{/if}
        {/if}
        <label><span>{t('act.reason')}</span><input type="text" maxlength="256" autocomplete="off" required bind:value={reason} /></label>
        <p class="effect">{t('migrate.effect')}</p>
        {#if problem}<Trouble {problem} />{/if}
        <div class="row"><button type="button" onclick={close}>{t('cancel')}</button><button class="main" disabled={busy || !complete}>{t(busy ? 'act.busy' : 'migrate')}</button></div>
      </form>
    {/snippet}
  </Answer>
</Dialog>

<style>
  fieldset { border: 0; margin: 0; padding: 0; min-width: 0; }
  legend { padding: 0; }
  summary { cursor: pointer; }
  .map { display: grid; grid-template-columns: minmax(0, 1fr) minmax(0, 1fr); gap: 1rem; align-items: center; margin-top: .35rem; }
  .map > span:first-child { margin: 0; color: var(--text); font-size: inherit; }
  .row { justify-content: flex-end; }
</style>
