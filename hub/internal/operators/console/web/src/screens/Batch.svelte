<script lang="ts">
  // The engine has a batch from its upload until its retention ends. The operations store has it from its start.
  import { limitTo, may } from '../api/access.svelte';
  import * as batches from '../api/batches';
  import { me } from '../api/operator.svelte';
  import * as payhub from '../api/payhub';
  import Decide from '../batch/Decide.svelte';
  import Facts from '../batch/Facts.svelte';
  import HeldRows from '../batch/HeldRows.svelte';
  import Progress from '../batch/Progress.svelte';
  import Review from '../batch/Review.svelte';
  import { load } from '../load.svelte';
  import Answer from '../parts/Answer.svelte';
  import Badge from '../parts/Badge.svelte';
  import Time from '../parts/Time.svelte';
  import { to } from '../route.svelte';
  import { t } from '../texts/index.svelte';

  let { id }: { id: string } = $props();
  let view = $state({ page: 1, mark: '' });
  const stored = load(async s => (await payhub.batches({ batchId: id }, s)).data.at(0), c => !!(c.transfers || c.actions), 3000);
  const waiting = load(async s => (await payhub.actions({ state: 'WAITING', target: id }, s)).items, c => !!c.actions, 5000);
  const request = $derived(waiting.data?.[0]?.action);
  let leftOut = $state<number[]>([]);
  const started = $derived(stored.data);
  const preview = load(s => batches.preview(id, view, s), c => !!started && !!c.transfers, batches.lookupPollMs, batches.isLookingUp);
  const running = $derived(started && { ...preview.data, ...started, totals: [], rows: [], pages: 0 });
  const b = $derived(running ?? preview.data);
  limitTo(() => [b?.payerFsp]);
</script>

{#if b}
  <header>
    <p class="small"><a href={to('/batches')}>{t('batches')}</a></p>
    <h1 tabindex="-1" class="wrap">{b.retryOf ? `${t('batch.retry')}: ` : ''}{b.file || b.correlationId}</h1>
    <p class="row soft"><Badge kind="batch" value={b.status} /><span>{b.payerFsp}</span><Time at={b.createdAt} /></p>
  </header>
{/if}
{#if running}
  <Answer of={stored}><div class="stack"><Progress batch={running} back={preview.data?.amounts ?? []} done={stored.again} /></div></Answer>
{:else}
  <Answer of={preview}>
    {#snippet children(batch)}
      <div class="stack">
        {#if batch.review}<Review {batch} select={mark => { view = { page: 1, mark }; }} />{/if}
        {#if batch.status === 'HELD'}<Decide {batch} waiting={waiting.data ?? []} {leftOut} done={preview.again} />{/if}
        <dl class="card facts"><Facts {batch} /></dl>
        {#if batch.review}
          {const decision = $derived(request ? `/api/v1/actions/${request.id}/approve` : `${batches.at(id)}/approve`)}
          <HeldRows {batch} bind:view bind:leftOut requested={request?.leaveOut} mayChoose={request?.by !== me() && may('POST ' + decision, [batch.payerFsp])} />
        {/if}
      </div>
    {/snippet}
  </Answer>
{/if}

<style>
  .row { margin-top: .3rem; }
  dl { padding: .9rem 1rem; }
</style>
