<script lang="ts">
  // Variables, scope by scope: those of the instance first.
  import type { Variable } from '../api/types';
  import { written } from '../api/json';
  import { words } from '../format';
  import { t } from '../texts/index.svelte';

  let { variables, names, change }: { variables: Variable[]; names: Map<string, string>; change?: (v: Variable) => void } = $props();
  let wanted = $state('');
  const scopes = $derived(Map.groupBy(variables.filter(v => v.name.toLowerCase().includes(wanted.toLowerCase())), v => v.scopeKey + ' ' + (v.elementId ?? '')));
</script>

<div class="tools"><input type="search" bind:value={wanted} placeholder={t('variables.filter')} aria-label={t('variables.filter')} /></div>
{#each scopes as [scope, all] (scope)}
  <h3>{all[0].elementId ? names.get(all[0].elementId) ?? words(all[0].elementId) : t('variables.instance')}</h3>
  <dl>
    {#each all as v, i (i)}
      <div>
        <dt class="mono wrap">{v.name}</dt>
        <dd><pre class="wrap">{written(v.value)}</pre>{#if change}<button type="button" class="plain small" onclick={() => change(v)} aria-label={t('variables.change.one', { name: v.name })}>{t('variables.change')}</button>{/if}</dd>
      </div>
    {/each}
  </dl>
{:else}
  <p class="soft none">{t('variables.none')}</p>
{/each}

<style>
  .tools { padding: .75rem 1rem 0; max-width: 20rem; }
  h3 { padding: .9rem 1rem .25rem; }
  dl > div { display: grid; grid-template-columns: minmax(8rem, 16rem) minmax(0, 1fr); gap: 1rem; padding: .35rem 1rem; border-top: 1px solid var(--line); }
  dd { display: flex; align-items: start; gap: .5rem; }
  pre { flex: 1; white-space: pre-wrap; max-height: 16rem; overflow: auto; }
  button { min-height: 1.4rem; }
  .none { padding: 1rem; }
  @media (max-width: 44rem) { dl > div { grid-template-columns: minmax(0, 1fr); gap: .1rem; } }
</style>
