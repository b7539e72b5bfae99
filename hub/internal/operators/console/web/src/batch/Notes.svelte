<script lang="ts">
  // What was not read of a file.
  import type { Notes } from '../api/batches';
  import { count } from '../format';
  import Technical from '../parts/Technical.svelte';
  import { language, t } from '../texts/index.svelte';

  let { notes }: { notes: Notes } = $props();
  const listed = $derived(notes.leftOut ?? []);
</script>

{#if notes.zeroRows}
  <details open={notes.zeroRows <= 5}>
    <summary>{t('review.zero', { n: count(notes.zeroRows) })}</summary>
    {#each listed as row (row.where)}
      <p class="soft wrap">{t('review.line', { line: row.where.replace(/\D/g, '') })} {row.payeeName ?? ''} {row.partyIdentifier ?? ''}</p>
    {/each}
    {#if notes.zeroRows > listed.length}<p class="soft">…</p>{/if}
  </details>
{/if}
{#if language() === 'en'}
  {#each notes.warnings ?? [] as warning (warning)}<p class="note wrap">{warning}.</p>{/each}
{:else if notes.warnings?.length}
  <p>{t('review.notes')}</p>
  <Technical texts={notes.warnings} />
{/if}

<style>
  summary { cursor: pointer; }
  details p { padding-left: 1rem; }
  .note::first-letter { text-transform: uppercase; }
</style>
