<script lang="ts">
  import { resolve, resolveAlike } from '../act/acts';
  import * as payhub from '../api/payhub';
  import type { Incident } from '../api/types';
  import { words } from '../format';
  import { load } from '../load.svelte';
  import ActButton from '../parts/ActButton.svelte';
  import Answer from '../parts/Answer.svelte';
  import Empty from '../parts/Empty.svelte';
  import More from '../parts/More.svelte';
  import Said from '../parts/Said.svelte';
  import Time from '../parts/Time.svelte';
  import { rows } from '../rows';
  import { filter, route, to } from '../route.svelte';
  import { t } from '../texts/index.svelte';

  const state = $derived(route.query.get('state') ?? 'OPEN');
  const list = load(s => payhub.incidents({ state, after: route.query.get('after') ?? '', limit: 50 }, s), c => !!c.incidents);
  const alike = (a: Incident, b: Incident) => a.processDefinitionId === b.processDefinitionId && a.elementId === b.elementId && a.errorType === b.errorType;
</script>

<h1 tabindex="-1">{t('incidents')}</h1>
<section class="card">
  <header><p class="soft about">{t('incidents.about')}</p>
    <div class="row" role="group" aria-label={t('payment.state')}>{#each ['OPEN', 'RESOLVED'] as const as s (s)}<button type="button" aria-pressed={state === s} onclick={() => filter({ state: s === 'OPEN' ? '' : s, after: '' })}>{t(`incident.${s}`)}</button>{/each}</div>
  </header>
  <Answer of={list}>
    {#snippet children(page)}
      {#if page.items.length}
        <table class="folds" {@attach rows} aria-label={t('incidents')}>
          <thead><tr><th>{t('incident.where')}</th><th>{t('incident.error')}</th><th class="end">{t('incident.since')}</th><th><span class="hidden">{t('act')}</span></th></tr></thead>
          <tbody>
            {#each page.items as i (i.incidentKey)}
              <tr class="leads">
                <td><a data-lead href={to('/instances/' + i.processInstanceKey)}>{words(i.elementId)}</a><div class="soft small">{words(i.processDefinitionId)}</div></td>
                <td class="wide wrap"><Said text={i.errorMessage} /><div class="soft small">{i.errorType}</div></td>
                <td class="end soft"><Time at={i.createdAt} /></td>
                <td class="end push">{#if !i.resolvedAt}<ActButton act={resolve(i)} done={list.again}>{t('act.incident')}</ActButton>{#if page.items.some(x => x !== i && alike(x, i))}<ActButton act={resolveAlike(i)} done={list.again}>{t('act.alike')}</ActButton>{/if}{/if}</td>
              </tr>
            {/each}
          </tbody>
        </table>
      {:else}<Empty title={state === 'OPEN' ? t('incidents.none') : t('incidents.none.resolved')}>{t('incidents.none.more')}</Empty>{/if}
      <More next={page.next} />
    {/snippet}
  </Answer>
</section>

<style>
  .about { margin-right: auto; }
  button[aria-pressed="true"] { background: var(--info-back); border-color: var(--link); color: var(--link); }
</style>
