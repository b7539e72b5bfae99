<script lang="ts">
  import type { Found } from '../api/types';
  import { textsOf } from '../texts/index.svelte';
  import Said from './Said.svelte';
  import Time from './Time.svelte';

  let { rejections }: { rejections: NonNullable<Found['rejections']> } = $props();

  const say = textsOf(
    { title: 'Rejected requests', omitted: '{n} more were not recorded.' },
    { title: 'Requêtes rejetées', omitted: '{n} autres n’ont pas été enregistrées.' },
  );
</script>

<section class="card" aria-label={say('title')}>
  <header><h2>{say('title')}</h2></header>
  <ul>
    {#each rejections as r, i (i)}
      <li>
        <span class="soft"><Time at={r.at} absolute /></span>
        <strong>{r.status} {r.code}</strong>
        {#if r.cause || r.field}<span class="wrap"><Said text={r.cause || r.field} /></span>{/if}
        <span class="mono wrap">{r.route}</span>
        <span class="wrap">{r.caller} {r.tenantId}</span>
        <span class="mono soft wrap">{r.requestId}</span>
        {#if r.omitted}<span class="soft">{say('omitted', { n: r.omitted })}</span>{/if}
      </li>
    {/each}
  </ul>
</section>

<style>
  li { display: flex; flex-wrap: wrap; gap: .25rem .9rem; padding: .5rem 1rem; }
  li + li { border-top: 1px solid var(--line); }
</style>
