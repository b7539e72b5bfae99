<script lang="ts">
  // What a payment waits for, until when, and what comes next.
  import { t } from '../texts/index.svelte';
  import { type Entry, nextOf, textOf } from '../timeline';
  import Technical from './Technical.svelte';
  import Time from './Time.svelte';

  let { waits }: { waits: Entry[] } = $props();
</script>

<section aria-label={t('story.waits')}>
  <h2>{t('story.waits')}</h2>
  {#each waits as e, i (i)}
    <p class="wrap"><strong>{textOf(e)}.</strong> {nextOf(e)}</p>
    <p class="row soft small">
      <span>{t('story.since')} <Time at={e.at} absolute /></span>
      {#if e.until}<strong>{t('story.until')} <Time at={e.until} absolute /></strong>{/if}
    </p>
    {#if e.detail}<Technical texts={[e.detail]} />{/if}
  {/each}
</section>

<style>
  section { padding: .8rem 1rem; border-radius: var(--round); background: var(--sunk); display: grid; gap: .25rem; }
  .row { gap: 0 1.5rem; }
</style>
