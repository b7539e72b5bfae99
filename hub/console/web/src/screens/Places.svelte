<script lang="ts">
  import { ask } from '../act/ask.svelte';
  import { pauseOrResume } from '../act/rails';
  import { places, type Rail, rails } from '../api/rails';
  import { amount, count } from '../format';
  import { load } from '../load.svelte';
  import Answer from '../parts/Answer.svelte';
  import Badge from '../parts/Badge.svelte';
  import Empty from '../parts/Empty.svelte';
  import PlaceRows from '../parts/PlaceRows.svelte';
  import Submissions from '../parts/Submissions.svelte';
  import Time from '../parts/Time.svelte';
  import { t } from '../texts/index.svelte';

  const all = load(places, c => !!c.actions, 10_000);
  const list = load(rails, () => true, 5000);
  const successRate = (r: Rail): string => (r.done + r.rejected ? `${Math.floor((100 * r.done) / (r.done + r.rejected))} %` : '–');
  const latency = (r: Rail): string => (r.calls ? `${count(r.p50Millis)} / ${count(r.p99Millis)} ms` : '–');
</script>

<h1 tabindex="-1">{t('places')}</h1>
<section class="card">
  <header><p class="soft">{t('places.about')}</p></header>
  <Answer of={all}>
    {#snippet children(page)}<PlaceRows places={page.items} changed={all.again} />{/snippet}
  </Answer>
</section>
<section class="card">
  <header><h2>{t('rails')}</h2><p class="soft small">{t('rails.about')}</p></header>
  <Answer of={list}>
    {#snippet children(page)}
      {#if page.items.length}
        <table class="folds" aria-label={t('rails')}>
          <thead>
            <tr>
              <th>{t('rail.name')}</th><th>{t('rail.state')}</th><th class="end">{t('rail.latency')}</th><th class="end">{t('rail.success')}</th>
              <th class="end">{t('rail.float')}</th><th class="end">{t('rail.open')}</th><th><span class="hidden">{t('actions')}</span></th>
            </tr>
          </thead>
          <tbody>
            {#each page.items as r (r.tenantId + '/' + r.id)}
              <tr>
                <td class="wide wrap"><span class="mono">{r.id}</span> <span class="soft small">{r.tenantId}, {r.kind}</span></td>
                <td class="wide wrap">
                  <Badge kind="rail" value={r.state} />
                  {#if r.pause}<span class="soft small">{r.pause.by ? `${r.pause.by}: ` : ''}{r.pause.reason}</span>{/if}
                </td>
                <td class="end"><span class="fold">{t('rail.latency')}</span>{latency(r)}</td>
                <td class="end"><span class="fold">{t('rail.success')}</span>{successRate(r)}</td>
                <td class="end">
                  <span class="fold">{t('rail.float')}</span>
                  {#if r.balance}
                    {amount(r.balance.available.amount, r.balance.available.currency)} {r.balance.available.currency}
                    {#if r.balance.low}<strong class="bad">{t('rail.low')}</strong>{/if}
                    <span class="soft small"><Time at={Date.parse(r.balance.at)} /></span>
                  {:else}–{/if}
                </td>
                <td class="end">
                  <span class="fold">{t('rail.open')}</span>{count(r.open)}
                  {#if r.inDoubt}<strong class="bad">{t('rail.inDoubt', { n: r.inDoubt })}</strong>{/if}
                </td>
                <td class="end push">
                  <button type="button" onclick={() => ask(pauseOrResume(r), list.again)}>{t(r.pause ? 'rail.resume' : 'rail.pause')}</button>
                </td>
              </tr>
            {/each}
          </tbody>
        </table>
      {:else}<Empty title={t('rails.none')}>{t('rails.none.more')}</Empty>{/if}
    {/snippet}
  </Answer>
</section>
<Submissions />

<style>
  .fold { display: none; margin-right: .35rem; color: var(--soft); font-size: var(--s); }
  @media (max-width: 44rem) { .fold { display: inline; } }
</style>
