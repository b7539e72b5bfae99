<script lang="ts">
  // The actions that fit every one of some breaks.
  import { ask } from '../act/ask.svelte';
  import { bookBreaks, bookingsFor, reverseBookings, subjectOf } from '../act/bookings';
  import { assignBreaks, noteBreaks, resolveBreaks } from '../act/finance';
  import type { BreakCase } from '../api/finance';
  import { t } from '../texts/index.svelte';
  import Dialog from './Dialog.svelte';

  let { cases, done }: { cases: BreakCase[]; done: () => void } = $props();
  const fitting = $derived(cases[0].actions.filter(what => cases.every(c => c.actions.includes(what))));
  const bookings = $derived(bookingsFor(cases));
  let choosing = $state(false);
</script>

<div class="row">
  {#if bookings.length}<button type="button" class="main" onclick={() => { choosing = true; }}>{t('book')}</button>{/if}
  {#if cases.every(c => c.booked && !c.reversed)}<button type="button" onclick={() => ask(reverseBookings(cases), done)}>{t('book.reverse')}</button>{/if}
  {#if fitting.length}<button type="button" onclick={() => ask(assignBreaks(cases), done)}>{t('breaks.assign')}</button>{/if}
  <button type="button" onclick={() => ask(noteBreaks(cases), done)}>{t('breaks.note')}</button>
  {#each fitting as what (what)}<button type="button" onclick={() => ask(resolveBreaks(cases, what), done)}>{t(`breaks.${what}`)}</button>{/each}
</div>
{#if choosing}
  <Dialog title={t('book.title')} close={() => { choosing = false; }}>
    <div class="kinds">
      <p class="soft wrap">{subjectOf(cases)}</p>
      {#each bookings as kind (kind)}<button type="button" onclick={() => { choosing = false; ask(bookBreaks(cases, kind), done); }}>{t(`breaks.${kind}`)}</button>{/each}
    </div>
  </Dialog>
{/if}

<style>
  .kinds { display: grid; gap: .5rem; }
</style>
