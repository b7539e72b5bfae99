<script lang="ts">
  import { may } from '../api/access.svelte';
  import * as payhub from '../api/payhub';
  import Diagram from '../flow/Diagram.svelte';
  import type { Model, Sign } from '../flow/viewer';
  import { count, stepName, words } from '../format';
  import { load } from '../load.svelte';
  import Answer from '../parts/Answer.svelte';
  import Badge from '../parts/Badge.svelte';
  import Empty from '../parts/Empty.svelte';
  import Time from '../parts/Time.svelte';
  import Migrate from '../process/Migrate.svelte';
  import Versions from '../process/Versions.svelte';
  import { rows } from '../rows';
  import { to } from '../route.svelte';
  import { t } from '../texts/index.svelte';

  let { id }: { id: string } = $props();
  const process = load(s => payhub.definition(id, s), () => true, 10_000);
  const name = $derived(process.data?.processDefinitionId ?? '');
  const versions = load(async s => (name ? payhub.definitions({ processDefinitionId: name, limit: 100 }, s) : { items: [] }));
  const running = load(async s => (name ? payhub.instances({ processDefinitionId: name, state: 'ACTIVE', limit: 20 }, s) : { items: [] }), () => true);
  let migrating = $state(false);
  let model = $state.raw<Model>({ names: new Map(), lines: [], places: [] });

  const elements = $derived(process.data?.elements ?? []);
  const busiest = $derived((elements.find(e => e.incidents) ?? elements.find(e => e.active))?.elementId);
  const marks = $derived(elements.flatMap((e): [string, string][] => [...(e.active ? [[e.elementId, 'here'] as [string, string]] : []), ...(e.incidents ? [[e.elementId, 'stuck'] as [string, string]] : [])]));
  const signs = $derived(elements.flatMap((e): Sign[] => [
    ...(e.incidents ? [{ element: e.elementId, text: `${e.incidents} !`, title: t('process.incidents'), tone: 'bad', side: 'end' } as Sign] : e.active ? [{ element: e.elementId, text: count(e.active), title: t('process.active'), tone: 'busy', side: 'end' } as Sign] : []),
    ...(e.completed ? [{ element: e.elementId, text: count(e.completed), title: t('process.completed'), tone: 'calm', side: 'start' } as Sign] : []),
  ]));
</script>

<Answer of={process}>
  {#snippet children(d)}
    <div class="stack">
      <header class="head"><div>
        <p class="small"><a href={to('/processes')}>{t('processes')}</a></p>
        <h1 tabindex="-1">{stepName(d.name ?? '') || words(d.processDefinitionId)}</h1>
        <p class="row soft"><span class="mono">{d.processDefinitionId}</span>
          {#each versions.data?.items ?? [] as v (v.processDefinitionKey)}<a href={to('/processes/' + v.processDefinitionKey)} aria-current={v.processDefinitionKey === id ? 'page' : undefined}>{t('process.version')} {v.version}</a>{/each}
          <span>{t('process.deployed')} <Time at={d.deployedAt} /></span></p>
        </div><div class="row">
          {#if d.active && may('POST /v2/process-instances/migration')}<button type="button" onclick={() => { migrating = true; }}>{t('migrate.all')}</button>{/if}
          <a class="button" href={payhub.modelAddress(id)} download="{d.processDefinitionId}.bpmn">{t('process.download')}</a>
        </div>
      </header>
      <section class="card picture"><Diagram definition={id} process={d.processDefinitionId} {marks} {signs} label={t('process.label', { name: stepName(d.name || d.processDefinitionId) })} ready={m => { model = m; }} reveal={busiest} /></section>
      <p class="soft small">{t('process.legend')}</p>
      <Versions flow={d.processDefinitionId} />
      <section class="card"><header><h2>{t('process.running')}</h2></header>
        {#if running.data?.items.length}
          <table {@attach rows}><tbody>{#each running.data.items as i (i.processInstanceKey)}<tr class="leads"><td><Badge kind="instance" value={i.hasIncident ? 'INCIDENT' : i.state} /></td><td><a data-lead class="mono" href={to('/instances/' + i.processInstanceKey)}>{i.processInstanceKey}</a></td><td class="end soft"><Time at={i.startedAt} /></td></tr>{/each}</tbody></table>
        {:else}<Empty title={t('process.running.none')} />{/if}
      </section>
      {#if elements.length}
        <section class="card"><details><summary>{t('process.elements')}</summary>
          <div class="scroll"><table><thead><tr><th>{t('incident.where')}</th><th class="end">{t('process.active')}</th><th class="end">{t('process.incidents')}</th><th class="end">{t('process.completed')}</th><th class="end">{t('process.terminated')}</th></tr></thead>
            <tbody>{#each elements as e (e.elementId)}<tr><td>{model.names.get(e.elementId) ?? words(e.elementId)}</td><td class="end">{count(e.active)}</td><td class="end">{count(e.incidents)}</td><td class="end">{count(e.completed)}</td><td class="end">{count(e.terminated)}</td></tr>{/each}</tbody></table></div>
        </details></section>
      {/if}
    </div>
  {/snippet}
</Answer>
{#if migrating}<Migrate definition={id} close={() => { migrating = false; }} />{/if}

<style>
  .picture { height: max(32rem, 68dvh); overflow: hidden; }
  .head { display: flex; justify-content: space-between; align-items: end; gap: 1rem; flex-wrap: wrap; }
  p.row { margin-top: .3rem; gap: 1rem; }
  .row a[aria-current] { color: var(--text); font-weight: 600; }
  summary { padding: .8rem 1rem; cursor: pointer; font-weight: 600; }
  @media (max-width: 44rem) { .picture { height: 20rem; } }
</style>
