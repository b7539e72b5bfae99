<script lang="ts">
  // A batch that has started, with its payments.
  import { cancel } from '../act/acts';
  import * as batches from '../api/batches';
  import * as payhub from '../api/payhub';
  import type { Batch, StartedBatch } from '../api/types';
  import { amount, count, money } from '../format';
  import { load } from '../load.svelte';
  import ActButton from '../parts/ActButton.svelte';
  import Answer from '../parts/Answer.svelte';
  import BatchBar from '../parts/BatchBar.svelte';
  import Empty from '../parts/Empty.svelte';
  import Id from '../parts/Id.svelte';
  import More from '../parts/More.svelte';
  import TransferRows from '../parts/TransferRows.svelte';
  import { part, route, to } from '../route.svelte';
  import { t } from '../texts/index.svelte';
  import Facts from './Facts.svelte';
  import FailedRows from './FailedRows.svelte';
  import Notes from './Notes.svelte';

  // back has the sums that only the engine knows: what was returned and refunded.
  let { batch: b, back, done }: { batch: StartedBatch & batches.BatchPreview; back: Batch['amounts']; done: () => void } = $props();
  const batchId = $derived(b.batchId);
  const after = $derived(route.query.get('after') ?? '');
  const doubts = load(s => payhub.transfers({ batchId, state: 'IN_DOUBT', limit: 100 }, s), c => !!c.transfers);
  const all = load(s => payhub.transfers({ batchId, after, limit: 50 }, s), c => !!c.transfers);
  const actions = load(async s => (await payhub.actions({ target: batchId }, s)).items, c => !!c.actions);
  const approval = $derived(actions.data?.find(a => a.action.kind.startsWith('approve-') && a.actionResult?.items?.some(item => item.done)));
  const leftOut = $derived([...approval?.action.leaveOut ?? [], ...approval?.approval?.leaveOut ?? []].toSorted((x, y) => x - y));
  const subject = $derived(t('batch.subject', { file: b.file || b.correlationId, ongoing: count(b.ongoing) }));
</script>

<div class="row">
  <a class="button" href={batches.at(batchId) + '/result.csv?bom=true'} download="result.csv">{t('batch.result')}</a>
  {#if b.status === 'IN_PROGRESS' && !b.notStopped}
    <ActButton act={cancel(b.processInstanceKey, subject, 'act.cancel.batch')} done={done}>{t('act.cancel.batch')}</ActButton>
  {/if}
</div>
<section class="card facts">
  <BatchBar batch={b} />
  {#if b.notStopped}
    <p role="status">{t('batch.notStopped', { paid: count(b.successful), open: count(b.notStopped - b.successful) })}</p>
  {:else if b.blocked}
    <p role="status">{t('batch.blocked', { rows: count(b.blocked) })}</p>
  {/if}
  <dl class="facts">
    {#each ['successful', 'failed', 'inDoubt', 'ongoing', 'cancelled', 'skipped'] as const as n (n)}
      {#if b[n]}<dt>{t(`batch.${n}`)}</dt><dd>{count(b[n])}</dd>{/if}
    {/each}
    {#if approval && leftOut.length}
      <dt>{t('batch.leftOut')}</dt>
      <dd class="wrap"><a href={to('/actions/' + part(approval.action.id))}>{leftOut.map(row => `${t('batch.row')} ${row}`).join(', ')}</a></dd>
    {/if}
    {#each b.amounts as { currency, successfulAmount, totalAmount } (currency)}
      <dt>{t('batch.paid')}</dt>
      <dd>{t('batch.money', { paid: amount(successfulAmount, currency), total: amount(totalAmount, currency), currency })}</dd>
    {/each}
    {#each ['returned', 'refunded'] as const as n (n)}
      {#if b[n]}
        <dt>{t(`batch.${n}`)}</dt>
        <dd>{count(b[n])} ({back.filter(a => a[`${n}Amount`]).map(a => money(a[`${n}Amount`]!, a.currency)).join(' + ')})</dd>
      {/if}
    {/each}
    <Facts batch={b} />
    <dt>{t('batch.correlation')}</dt><dd><Id value={b.correlationId} what={t('batch.correlation')} /></dd>
  </dl>
  {#if b.notes}<Notes notes={b.notes} />{/if}
</section>
{#if doubts.data?.items.length}
  <section class="card"><header><h2>{t('batch.inDoubt')}</h2></header><TransferRows transfers={doubts.data.items} label={t('batch.inDoubt')} /></section>
{/if}
<!-- The list is read again when its number changes. That reads the whole file, so a running batch does it only a few times. -->
{#if b.failed || b.returned}
  {const unpaid = $derived(b.failed + (b.returned ?? 0))}
  <FailedRows id={batchId} failed={b.status === 'IN_PROGRESS' ? Math.min(unpaid, 20) : unpaid} />
{/if}
<section class="card">
  <header><h2>{t('payments')}</h2></header>
  <Answer of={all}>
    {#snippet children(page)}
      {#if page.items.length}<TransferRows transfers={page.items} label={t('payments')} />{:else}<Empty title={t('batch.none')} />{/if}
      <More next={page.next} />
    {/snippet}
  </Answer>
</section>

<style>
  section.facts { display: grid; gap: .8rem; padding: .9rem 1rem; }
</style>
