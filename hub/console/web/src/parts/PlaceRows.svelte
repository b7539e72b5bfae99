<script lang="ts">
  // The health and the backlog of each account system and rail.
  import { ask } from '../act/ask.svelte';
  import { confirmMove } from '../act/rails';
  import { type Place, placeName } from '../api/rails';
  import { count } from '../format';
  import { part, to } from '../route.svelte';
  import { t } from '../texts/index.svelte';
  import Badge from './Badge.svelte';
  import Time from './Time.svelte';

  let { places, changed }: { places: Place[]; changed: () => void } = $props();
</script>

<table class="folds" aria-label={t('places')}>
  <thead>
    <tr>
      <th>{t('legs.place')}</th><th>{t('rail.state')}</th><th class="end">{t('places.backlog')}</th><th>{t('places.oldest')}</th>
      <th>{t('places.error')}</th><th><span class="hidden">{t('actions')}</span></th>
    </tr>
  </thead>
  <tbody>
    {#each places as p (placeName(p))}
      <tr>
        <td class="name wrap">
          <span class="mono">{placeName(p)}</span>
          <div class="soft small">{t(p.rail ? 'rail.name' : 'places.system')}, {p.kind}</div>
        </td>
        <td><Badge kind="rail" value={p.state} /></td>
        <td class="end"><span class="fold">{t('places.backlog')}</span>{p.partial ? '≥ ' : ''}{count(p.backlog)}</td>
        <td>
          {#if p.oldestWaiting}
            <span class="fold">{t('places.oldest')}</span>
            <a href={to('/payments/' + part(p.oldestWaiting.transactionId))}><Time at={p.oldestWaiting.acceptedAt} /></a>
          {/if}
        </td>
        <td class="wide wrap small">{#if p.lastErrorAt}{p.lastError} <span class="soft">(<Time at={p.lastErrorAt} />)</span>{/if}</td>
        <td class="end"><button type="button" onclick={() => ask(confirmMove(p), changed)}>{t('places.move')}</button></td>
      </tr>
    {/each}
  </tbody>
</table>

<style>
  .name { min-width: 11rem; }
  .fold { display: none; margin-right: .35rem; color: var(--soft); font-size: var(--s); }
  @media (max-width: 44rem) { .fold { display: inline; } }
</style>
