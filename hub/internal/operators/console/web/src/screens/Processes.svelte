<script lang="ts">
  import * as payhub from '../api/payhub';
  import type { Definition } from '../api/types';
  import { count, stepName } from '../format';
  import { load } from '../load.svelte';
  import Answer from '../parts/Answer.svelte';
  import Empty from '../parts/Empty.svelte';
  import Time from '../parts/Time.svelte';
  import Deploy from '../process/Deploy.svelte';
  import { internalFlows } from '../process/internal';
  import { rows } from '../rows';
  import { to } from '../route.svelte';
  import { t } from '../texts/index.svelte';

  let wanted = $state('');
  let expanded = $state<boolean>();
  const list = load(s => payhub.definitions({ latest: true, limit: 1000 }, s), () => true, 10_000);
  const fits = (text: string) => text.toLowerCase().includes(wanted.trim().toLowerCase());
</script>

{#snippet table(definitions: Definition[], label: string)}
  {#if definitions.length}
    <table class="folds" {@attach rows} aria-label={label}>
      <thead><tr><th>{t('process.name')}</th><th>{t('process.id')}</th><th class="end">{t('process.version')}</th><th class="end">{t('process.active')}</th><th class="end">{t('process.incidents')}</th><th class="end">{t('process.deployed')}</th></tr></thead>
      <tbody>{#each definitions as d (d.processDefinitionKey)}
        <tr class="leads">
          <td class="wide"><a data-lead href={to('/processes/' + d.processDefinitionKey)}>{stepName(d.name || d.processDefinitionId)}</a></td>
          <td class="mono soft wrap">{d.processDefinitionId}</td>
          <td class="end"><span class="fold">{t('process.version')}</span>{d.version}</td>
          <td class="end">{#if d.active}<span class="fold">{t('process.active')}</span>{count(d.active)}{/if}</td>
          <td class="end bad">{#if d.incidents}<span class="fold">{t('process.incidents')}</span>{count(d.incidents)}{/if}</td>
          <td class="end soft push"><Time at={d.deployedAt} /></td>
        </tr>
      {/each}</tbody>
    </table>
  {:else}<Empty title={t('processes.none')} />{/if}
{/snippet}

<div class="row"><h1 tabindex="-1">{t('processes')}</h1><input type="search" bind:value={wanted} placeholder={t('processes.filter')} aria-label={t('processes.filter')} /><Deploy done={list.again} /></div>
<Answer of={list}>
  {#snippet children(page)}
    {const all = $derived(page.items.filter(d => fits(`${stepName(d.name ?? '')} ${d.processDefinitionId}`)).sort((a, b) => b.incidents - a.incidents || b.active - a.active || a.processDefinitionId.localeCompare(b.processDefinitionId)))}
    {const internal = $derived(all.filter(d => internalFlows.has(d.processDefinitionId)))}
    <div class="stack">
      <section class="card"><header><h2>{t('processes.business')}</h2></header>{@render table(all.filter(d => !internal.includes(d)), t('processes.business'))}</section>
      {#if internal.length}
        <details class="card" bind:open={() => expanded ?? (!!wanted || internal.some(d => d.incidents)), open => { expanded = open; }}>
          <summary><strong>{t('processes.internal')}</strong> <span class="count">{internal.length}</span> <span class="soft small">{t('processes.internal.about')}</span></summary>
          {@render table(internal, t('processes.internal'))}
        </details>
      {/if}
    </div>
  {/snippet}
</Answer>

<style>
  h1 { margin-right: auto; }
  input { max-width: 16rem; }
  summary { padding: .8rem 1rem; cursor: pointer; }
  .fold { display: none; margin-right: .35rem; color: var(--soft); font-size: var(--s); }
  @media (max-width: 44rem) { .fold { display: inline; } }
</style>
