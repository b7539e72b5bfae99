<script lang="ts">
  // The decision on a held batch: an operator requests it, and a second user approves it.
  import { answer } from '../act/acts';
  import { ask } from '../act/ask.svelte';
  import { explain } from '../act/explain';
  import { may } from '../api/access.svelte';
  import * as batches from '../api/batches';
  import { type Problem, problemOf } from '../api/problem';
  import type { Action } from '../api/types';
  import ActButton from '../parts/ActButton.svelte';
  import Dialog from '../parts/Dialog.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { type Key, t } from '../texts/index.svelte';
  import { approveBatch, payBatch } from './approval';

  let { batch: b, waiting, leftOut, done }: { batch: batches.BatchPreview; waiting: Action[]; leftOut: number[]; done: () => void } = $props();
  const id = $derived(b.batchId);
  let discarding = $state(false);
  let problem = $state.raw<Problem>();

  const pay = (verb: 'approve' | 'approve-new-rows', label: Key) => ask(payBatch(b, verb, label, leftOut), done);
  const usual = $derived(b.duplicateRows ? 'batch.pay.new' : 'batch.pay');
  const discard = () => batches.reject(id).then(done, thrown => { problem = problemOf(thrown); });
</script>

{#each waiting as a (a.action.id)}
  {const effect = $derived(explain(a.action))}
  <div class="effect row">
    <p class="wrap">{t('action.requested', { by: a.action.by, reason: a.action.reason })}<br /><strong>{[effect.outcome, ...effect.notes, ...effect.risks.map(risk => risk.text)].join(' ')}</strong></p>
    <ActButton class="main" act={approveBatch(a, b, leftOut)} done={done}>{t('act.approve')}</ActButton>
    <ActButton act={answer(a, false)} done={done}>{t('act.refuse')}</ActButton>
  </div>
{:else}
  <div class="row" hidden={!may(`POST ${batches.at(id)}/approve`, [b.payerFsp])}>
    <button type="button" class="main" onclick={() => pay('approve-new-rows', usual)}>{t(usual)}</button>
    {#if b.duplicateRows && (b.draft || !b.retryOf)}<button type="button" onclick={() => pay('approve', 'batch.pay.all')}>{t('batch.pay.all')}</button>{/if}
    <button type="button" onclick={() => { discarding = true; }}>{t('batch.discard')}</button>
  </div>
{/each}
{#if discarding}
  <Dialog title={t('batch.discard')} close={() => { discarding = false; }}>
    <div class="stack">
      <p>{t('batch.discard.effect')}</p>
      {#if problem}<Trouble {problem} />{/if}
      <div class="end"><button type="button" class="danger" onclick={discard}>{t('batch.discard')}</button></div>
    </div>
  </Dialog>
{/if}

<style>
  [hidden] { display: none; }
  .effect p { flex: 1 1 18rem; }
</style>
