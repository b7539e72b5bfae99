<script lang="ts">
  // Each account system and rail, with its health and its backlog.
  import { confirmMove, pauseOrResume } from '../act/rails';
  import { may } from '../api/access.svelte';
  import { type Place, placeName, places, type Rail, rails } from '../api/rails';
  import { count, money } from '../format';
  import { load } from '../load.svelte';
  import ActButton from '../parts/ActButton.svelte';
  import Answer from '../parts/Answer.svelte';
  import Badge from '../parts/Badge.svelte';
  import Menu from '../parts/Menu.svelte';
  import Said from '../parts/Said.svelte';
  import Submissions from '../parts/Submissions.svelte';
  import Time from '../parts/Time.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { part, to } from '../route.svelte';
  import { t } from '../texts/index.svelte';

  const all = load(places, () => true, 5000);
  const health = load(rails, () => true, 5000);
  const railOf = (p: Place): Rail | undefined => health.data?.items.find(r => r.tenantId === p.tenantId && r.id === p.rail);
  const stateOf = (p: Place): string => (p.state === 'idle' && p.lastError ? 'failing' : p.state);
  const successRate = (r: Rail): string => `${Math.floor((100 * r.done) / (r.done + r.rejected))} %`;
  const movable = $derived(all.data?.items.filter(p => may('POST ' + confirmMove(p).path)) ?? []);

  function refresh() {
    all.again();
    health.again();
  }
</script>

<h1 tabindex="-1">{t('places')}</h1>
<section class="card">
  <header><p class="soft">{t('places.about')}</p></header>
  {#if health.problem && health.problem.kind !== 'lost'}<Trouble problem={health.problem} again={health.again} />{/if}
  <Answer of={all}>
    {#snippet children(page)}
      <table class="folds" aria-label={t('places')}>
        <thead>
          <tr>
            <th>{t('legs.place')}</th><th>{t('rail.state')}</th><th class="end">{t('places.backlog')}</th><th class="end">{t('rail.latency')}</th>
            <th class="end">{t('rail.success')}</th><th class="end">{t('rail.float')}</th><th><span class="hidden">{t('actions')}</span></th>
          </tr>
        </thead>
        <tbody>
          {#each page.items as p (placeName(p))}
            {const r = $derived(railOf(p))}
            <tr>
              <td class="name wrap"><span class="mono">{placeName(p)}</span><div class="soft small">{t(p.rail ? 'rail.name' : 'places.system')}, {p.kind}</div></td>
              <td class="wide wrap state">
                <Badge kind="rail" value={stateOf(p)} />
                {#if r?.pause}<div class="soft small">{r.pause.by ? `${r.pause.by}: ` : ''}{r.pause.reason}</div>{/if}
                {#if p.lastError}<div class="soft small"><Said text={p.lastError} />{#if p.lastErrorAt}{' '}(<Time at={p.lastErrorAt} />){/if}</div>{/if}
              </td>
              <td class="end" data-label={t('places.backlog')}>
                {p.partial ? '≥ ' : ''}{count(p.backlog)}
                {#if r?.inDoubt}<div class="bad small">{t('rail.inDoubt', { n: r.inDoubt })}</div>{/if}
                {#if p.oldestWaiting}
                  <div class="small"><a href={to('/payments/' + part(p.oldestWaiting.transactionId))}>{t('places.oldest')}: <Time at={p.oldestWaiting.acceptedAt} /></a></div>
                {/if}
              </td>
              <td class="end whole" data-label={t('rail.latency')}>{#if p.calls}{count(p.p50Millis)} / {count(p.p99Millis)} ms{/if}</td>
              <td class="end whole" data-label={t('rail.success')}>{#if r && r.done + r.rejected}{successRate(r)}{/if}</td>
              <td class="end whole" data-label={t('rail.float')}>{#if r?.balance}
                {money(r.balance.available.amount, r.balance.available.currency)}
                <div class="soft small">{#if r.balance.low}<strong class="bad">{t('rail.low')}</strong>{/if} <Time at={r.balance.at} /></div>
              {/if}</td>
              <td class="end push">{#if r}<ActButton act={pauseOrResume(r)} done={refresh}>{t(r.pause ? 'rail.resume' : 'rail.pause')}</ActButton>{/if}</td>
            </tr>
          {/each}
        </tbody>
      </table>
      {#if movable.length}
        <div class="row move small">
          <Menu label={t('places.move')}>
            {#each movable as p (placeName(p))}<ActButton act={confirmMove(p)} done={refresh}>{placeName(p)}</ActButton>{/each}
          </Menu>
        </div>
      {/if}
    {/snippet}
  </Answer>
</section>
<Submissions />

<style>
  .name { min-width: 11rem; }
  .state { max-width: 22rem; }
  .move { padding: .6rem 1rem; border-top: 1px solid var(--line); }
</style>
