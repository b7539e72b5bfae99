<script lang="ts">
  import { may } from '../api/access.svelte';
  import * as batches from '../api/batches';
  import * as payhub from '../api/payhub';
  import type { Batch, StartedBatch } from '../api/types';
  import Upload from '../batch/Upload.svelte';
  import { amount, count } from '../format';
  import { load } from '../load.svelte';
  import Answer from '../parts/Answer.svelte';
  import Badge from '../parts/Badge.svelte';
  import BatchBar from '../parts/BatchBar.svelte';
  import Empty from '../parts/Empty.svelte';
  import More from '../parts/More.svelte';
  import Time from '../parts/Time.svelte';
  import { rows } from '../rows';
  import { part, route, to } from '../route.svelte';
  import { t } from '../texts/index.svelte';

  const list = load(s => payhub.batches({ after: route.query.get('after') ?? '', limit: 50 }, s), c => !!c.transfers, 10_000);
  const held = load(s => batches.held({ limit: 1000 }, s), c => !!c.actions, 5000);
</script>

{#snippet table(all: (Batch & Partial<StartedBatch>)[], label: string)}
  <table class="folds" {@attach rows} aria-label={label}>
    <thead><tr><th>{t('payment.state')}</th><th>{t('batch.file')}</th><th>{t('batch.ended')}</th><th class="end">{t('batch.failed')}</th><th class="end">{t('payment.amount')}</th><th class="end">{t('payment.started')}</th></tr></thead>
    <tbody>
      {#each all as b (b.processInstanceKey ?? b.batchId)}
        <tr class="leads">
          <td><Badge kind="batch" value={b.status} /></td>
          <td class="file"><a data-lead class="cut" href={to('/batches/' + part(b.batchId))}>{b.file || b.correlationId}</a><span class="soft small cut">{b.payerFsp}{b.retryOf ? `, ${t('batch.retry')}` : ''}</span></td>
          <td class="wide">{#if b.status === 'HELD'}{t('batch.rows.n', { n: b.total })}{:else}<BatchBar batch={b} />{/if}</td>
          <td class="end">{#each ['failed', 'inDoubt'] as const as n (n)}{#if b[n]}<span class="sum bad">{count(b[n])} {t(`batch.${n}`).toLowerCase()}</span>{/if}{/each}</td>
          <td class="end">{#each b.amounts as a (a.currency)}<span class="sum">{amount(a.totalAmount, a.currency)} <span class="soft">{a.currency}</span></span>{/each}</td>
          <td class="end soft push"><Time at={b.createdAt} /></td>
        </tr>
      {/each}
    </tbody>
  </table>
{/snippet}

<h1 tabindex="-1">{t('batches')}</h1>
{#if may('POST /api/v1/batches')}<Upload />{/if}
{#if held.data?.items.length || held.problem}
  <section class="card">
    <header><h2>{t('batches.held')}</h2></header>
    <Answer of={held}>{#snippet children(page)}{@render table(page.items, t('batches.held'))}{/snippet}</Answer>
  </section>
{/if}
<section class="card">
  <Answer of={list}>
    {#snippet children(page)}
      {#if page.data.length}
        {@render table(page.data, t('batches'))}
      {:else}<Empty title={t('batches.none')}><p>{t('batches.none.more')}</p></Empty>{/if}
      <More next={page.next} />
    {/snippet}
  </Answer>
</section>

<style>
  .file { max-width: 18rem; }
  .file a, .file span, .sum { display: block; }
  .sum { white-space: nowrap; }
  .wide { width: 32%; }
  @media (max-width: 44rem) { .wide { width: auto; } }
</style>
