<script lang="ts">
  // The entries of a definition list that say what a batch is, and what a held one would pay.
  import { type BatchPreview } from '../api/batches';
  import { count, money } from '../format';
  import Id from '../parts/Id.svelte';
  import Time from '../parts/Time.svelte';
  import { part, to } from '../route.svelte';
  import { t } from '../texts/index.svelte';

  let { batch: b }: { batch: BatchPreview } = $props();
</script>

<dt>{t('batch.rows')}</dt><dd>{count(b.total)}</dd>
{#if b.duplicateRows}
  <dt>{t('batch.duplicates')}</dt>
  <dd class="wait">
    {count(b.duplicateRows)}
    {#if b.possibleDuplicateOf}(<a href={to('/batches/' + part(b.possibleDuplicateOf))}>{t('batch.duplicates.of')}</a>){/if}
  </dd>
{/if}
{#if b.rowsAtRisk}<dt>{t('batch.atRisk')}</dt><dd class="bad">{t('batch.atRisk.about', { rows: count(b.rowsAtRisk) })}</dd>{/if}
{#if b.totals.length > 1}
  <dt>{t('payment.amount')}</dt><dd><strong>{b.amounts.map(a => money(a.totalAmount, a.currency)).join(' + ')}</strong></dd>
{/if}
{#each b.totals as x, i (i)}
  <dt>{t('batch.total', { place: x.payeeFsp || 'mojaloop' })}</dt>
  <dd>
    <strong>{money(x.all.amount, x.all.currency)}</strong>
    {#if x.new.amount !== x.all.amount}({t('batch.total.new', { amount: money(x.new.amount, x.new.currency) })}){/if}
    {#if x.float}
      <div class={x.short ? 'bad' : 'soft'}>{t('batch.float', { amount: money(x.float.amount, x.float.currency) })} {x.short ? t('batch.short') : ''}</div>
    {/if}
  </dd>
{/each}
{#if b.executeAt}<dt>{t('batch.scheduled')}</dt><dd><Time at={b.executeAt} absolute /></dd>{/if}
{#if b.retryOf}<dt>{t('batch.retryOf')}</dt><dd><a class="mono wrap" href={to('/batches/' + part(b.retryOf))}>{b.retryOf}</a></dd>{/if}
{#if b.createdBy}<dt>{t('payment.createdBy')}</dt><dd class="wrap">{b.createdBy}</dd>{/if}
<dt>{t('payment.batch')}</dt><dd><Id value={b.batchId} what={t('payment.batch')} /></dd>
