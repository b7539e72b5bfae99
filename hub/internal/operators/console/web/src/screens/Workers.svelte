<script lang="ts">
  import * as payhub from '../api/payhub';
  import type { JobType } from '../api/types';
  import { clockNow } from '../clock.svelte';
  import { count } from '../format';
  import { load } from '../load.svelte';
  import Answer from '../parts/Answer.svelte';
  import Empty from '../parts/Empty.svelte';
  import Time from '../parts/Time.svelte';
  import { t } from '../texts/index.svelte';

  const list = load(payhub.jobTypes, () => true, 5000);
  /** Who took a job within the last minutes is taken to be there. */
  const recent = 10 * 60_000;
  const served = (j: JobType) => j.workers.some(w => clockNow() - w.lastSeen < recent);
  /** Work that nobody takes, for longer than it takes to be given out. */
  const alone = (j: JobType) => j.open > j.leased + j.failed && !served(j) && clockNow() - (j.oldestAt ?? 0) > 5000;
  const order = (all: JobType[]) => [...all].sort((a, b) => Number(alone(b)) - Number(alone(a)) || b.failed - a.failed || b.open - a.open || a.type.localeCompare(b.type));
</script>

<h1 tabindex="-1">{t('workers')}</h1>
<section class="card">
  <header><p class="soft">{t('workers.about')}</p></header>
  <Answer of={list}>
    {#snippet children(page)}
      {#if page.items.length}
        <table class="folds" aria-label={t('workers')}>
          <thead><tr><th>{t('worker.type')}</th><th>{t('worker.who')}</th><th class="end">{t('worker.open')}</th><th class="end">{t('worker.leased')}</th><th class="end">{t('worker.failed')}</th><th class="end">{t('worker.oldest')}</th></tr></thead>
          <tbody>{#each order(page.items) as j, n (n)}
            <tr class={{ alone: alone(j) }}>
              <td class="mono wide wrap">{j.type}</td>
              <td class="wide">{#if alone(j)}<strong class="bad">{t('worker.none')}</strong> <span class="soft small">{t('worker.none.more')}</span>{:else}{#each j.workers.slice(0, 4) as w, i (i)}{i ? ', ' : ''}<span class="wrap">{w.name || t('worker.unnamed')}</span> <span class="soft small"><Time at={w.lastSeen} /></span>{/each}{#if j.workers.length > 4}<span class="soft"> +{j.workers.length - 4}</span>{/if}{/if}</td>
              <td class="end"><span class="fold">{t('worker.open')}</span>{count(j.open)}</td>
              <td class="end"><span class="fold">{t('worker.leased')}</span>{count(j.leased)}</td>
              <td class={['end', { bad: j.failed > 0 }]}><span class="fold">{t('worker.failed')}</span>{count(j.failed)}</td>
              <td class="end soft">{#if j.oldestAt}<Time at={j.oldestAt} />{/if}</td>
            </tr>
          {/each}</tbody>
        </table>
      {:else}<Empty title={t('workers.none')}>{t('workers.none.more')}</Empty>{/if}
    {/snippet}
  </Answer>
</section>

<style>
  .alone td { background: var(--bad-back); }
  .fold { display: none; margin-right: .35rem; color: var(--soft); font-size: var(--s); }
  @media (max-width: 44rem) { .fold { display: inline; } .alone { background: var(--bad-back); } }
</style>
