<script lang="ts">
  // The decision on a held batch: an operator requests it, and a second user approves it.
  import { answer } from '../act/acts';
  import { ask } from '../act/ask.svelte';
  import { explanationOf } from '../act/effect';
  import { may } from '../api/access.svelte';
  import * as batches from '../api/batches';
  import * as payhub from '../api/payhub';
  import { type Problem, problemOf } from '../api/problem';
  import { load } from '../load.svelte';
  import ActButton from '../parts/ActButton.svelte';
  import Dialog from '../parts/Dialog.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { t } from '../texts/index.svelte';
  import { uncheckedPayees } from './warnings';

  let { batch: b, done }: { batch: batches.BatchPreview; done: () => void } = $props();
  const id = $derived(b.batchId);
  const waiting = load(s => payhub.actions({ state: 'WAITING', target: id }, s), c => !!c.actions, 5000);
  let discarding = $state(false);
  let problem = $state.raw<Problem>();

  function pay(verb: string, label: 'batch.pay' | 'batch.pay.new' | 'batch.pay.all') {
    const subject = [b.file || b.correlationId, ...uncheckedPayees(b)].join('\n');
    ask({
      title: label, subject, button: label, danger: verb === 'approve', path: `${batches.at(id)}/${verb}`, fields: [],
      body: () => ({}), command: () => ['batch', verb, id, '--tenant', b.payerFsp],
    }, done);
  }
  const usual = $derived(b.duplicateRows ? 'batch.pay.new' : 'batch.pay');
  const discard = () => batches.reject(id).then(done, thrown => { problem = problemOf(thrown); });
</script>

{#each waiting.data?.items ?? [] as a (a.action.id)}
  {@const effect = explanationOf(a, b)}
  <div class="effect row">
    <p class="wrap">{t('action.requested', { by: a.action.by, reason: a.action.reason })}<br /><strong>{[effect.outcome, ...effect.risks.map(risk => risk.text)].join(' ')}</strong></p>
    <ActButton class="main" act={answer(a, true, effect)} done={done}>{t('act.approve')}</ActButton>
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
