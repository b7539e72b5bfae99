<script lang="ts">
  // The actions that fit every one of some breaks.
  import { ask } from '../act/ask.svelte';
  import { bookBreaks, bookingsFor, reverseBookings, subjectOf } from '../act/bookings';
  import { assignBreaks, noteBreaks, resolveBreaks } from '../act/finance';
  import { may } from '../api/access.svelte';
  import type { BreakCase } from '../api/finance';
  import { t } from '../texts/index.svelte';
  import ActButton from './ActButton.svelte';
  import Dialog from './Dialog.svelte';

  let { cases, done }: { cases: BreakCase[]; done: () => void } = $props();
  const fitting = $derived(cases[0].actions.filter(what => cases.every(c => c.actions.includes(what))));
  const bookings = $derived(bookingsFor(cases));
  let choosing = $state(false);
</script>

<div class="row">
  {#if bookings.length && may('POST /api/v1/breaks/book', cases.map(c => c.tenantId))}<button type="button" class="main" onclick={() => { choosing = true; }}>{t('book')}</button>{/if}
  {#if cases.every(c => c.booked && !c.reversed)}<ActButton act={reverseBookings(cases)} done={done}>{t('book.reverse')}</ActButton>{/if}
  {#if fitting.length}<ActButton act={assignBreaks(cases)} done={done}>{t('breaks.assign')}</ActButton>{/if}
  <ActButton act={noteBreaks(cases)} done={done}>{t('breaks.note')}</ActButton>
  {#each fitting as what (what)}<ActButton act={resolveBreaks(cases, what)} done={done}>{t(`breaks.${what}`)}</ActButton>{/each}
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
