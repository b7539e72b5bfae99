<script lang="ts">
  // The rows of a held batch, with the names that their payees' places have.
  import type { BatchPreview, View } from '../api/batches';
  import { isPhone, money, words } from '../format';
  import { language, named, t } from '../texts/index.svelte';
  import { addressLine } from './address';
  import Marks from './Marks.svelte';
  import Pages from './Pages.svelte';

  /** leftOut has the rows that this user leaves out, and requested those that the request has left out already. */
  let { batch, view = $bindable(), leftOut = $bindable(), requested = [], mayChoose }: {
    batch: BatchPreview; view: View; leftOut: number[]; requested?: number[]; mayChoose: boolean;
  } = $props();
  const isPaid = (row: number) => !leftOut.includes(row) && !requested.includes(row);
  const choose = (row: number, pays: boolean) => { leftOut = pays ? leftOut.filter(other => other !== row) : [...leftOut, row]; };
  let card: HTMLElement;
  const mark = $derived(view.mark);
  $effect(() => { if (mark) card.scrollIntoView({ block: 'nearest' }); });
  const marked = $derived(batch.rows.some(r => r.marks));
</script>

<section class="card">
  <header bind:this={card}>
    <h2>{t(view.mark ? 'review.selected' : 'batch.rows')}</h2>
    {#if mayChoose}<span class="soft small">{t('batch.leaveOut')}</span>{/if}
    {#if view.mark}<button type="button" onclick={() => { view = { page: 1, mark: '' }; }}>{t('review.all')}</button>{/if}
    <Pages bind:page={view.page} pages={batch.pages} />
  </header>
  <table class="folds" aria-label={t('batch.rows')}>
    <thead>
      <tr>
        <th>{t('batch.row')}</th><th class="end">{t('payment.amount')}</th><th>{t('payment.payer')}</th><th>{t('payment.payee')}</th>
        <th>{t('batch.holder')}</th>{#if marked}<th>{t('review.marks')}</th>{/if}
      </tr>
    </thead>
    <tbody>
      {#each batch.rows as r (r.row)}
        <tr class={{ out: !isPaid(r.row) }}>
          <td>
            {#if mayChoose}
              <input type="checkbox" aria-label={t('batch.pay.row', { row: r.row })} disabled={requested.includes(r.row)}
                bind:checked={() => isPaid(r.row), pays => choose(r.row, pays)} />
            {/if}
            {r.row}
            {#if r.duplicate}<span class="count wait">{t('batch.duplicate')}</span>{/if}
            {#if r.risk}<span class="count wait" title={language() === 'en' ? r.risk : undefined}>{t('batch.atRisk')}</span>{/if}
          </td>
          <td class="end"><strong>{money(r.amount.amount, r.amount.currency)}</strong></td>
          <td class={['wide wrap payer', { whole: isPhone(r.payer.partyIdentifier) }]} data-label={t('payment.payer')}>{r.payer.partyIdentifier}</td>
          <td class="wide wrap" data-label={t('payment.payee')}>
            {r.payeeName ?? ''} <span class={{ whole: isPhone(r.payee.partyIdentifier) }}>{r.payee.partyIdentifier}</span> <span class="soft">{r.payeeTenant} {r.bankCode ?? ''}</span>
            {#if r.address}<p class="soft small">{addressLine(r.address)}</p>{/if}
          </td>
          <td class="wide wrap" data-label={t('batch.holder')}>
            {r.holder ?? ''}
            {#if r.code}<span class="bad">{named('reason', r.code, words(r.code.toLowerCase()))}</span>
            {:else if !r.holder}<span class="soft">{t('batch.unchecked')}</span>{/if}
          </td>
          {#if marked}<td class="wide wrap marks"><Marks row={r} /></td>{/if}
        </tr>
      {/each}
    </tbody>
  </table>
</section>

<style>
  .out strong { text-decoration: line-through; }
  @media (min-width: 44.01rem) { .marks { width: 34%; } }
  @media (min-width: 75rem) { .payer { min-width: 8rem; } strong { white-space: nowrap; } }
</style>
