<script lang="ts">
  import { answer } from '../act/acts';
  import { flat, otherDetails, titleOf } from '../act/effect';
  import { explain, withoutForecasts } from '../act/explain';
  import { may } from '../api/access.svelte';
  import * as batches from '../api/batches';
  import type * as finance from '../api/finance';
  import * as payhub from '../api/payhub';
  import { placeName } from '../api/rails';
  import type { Target } from '../api/types';
  import { approveBatch } from '../batch/approval';
  import Facts from '../batch/Facts.svelte';
  import HeldRows from '../batch/HeldRows.svelte';
  import Review from '../batch/Review.svelte';
  import { money } from '../format';
  import { load } from '../load.svelte';
  import ActButton from '../parts/ActButton.svelte';
  import Answer from '../parts/Answer.svelte';
  import Badge from '../parts/Badge.svelte';
  import Booking from '../parts/Booking.svelte';
  import Command from '../parts/Command.svelte';
  import DayFigures from '../parts/DayFigures.svelte';
  import Explanation from '../parts/Explanation.svelte';
  import Id from '../parts/Id.svelte';
  import Outcome from '../parts/Outcome.svelte';
  import Said from '../parts/Said.svelte';
  import StatementBreaks from '../parts/StatementBreaks.svelte';
  import Technical from '../parts/Technical.svelte';
  import Time from '../parts/Time.svelte';
  import TransferRows from '../parts/TransferRows.svelte';
  import { part, to } from '../route.svelte';
  import { named, t } from '../texts/index.svelte';
  import ItemText from '../work/ItemText.svelte';

  let { id }: { id: string } = $props();
  const record = load(s => payhub.action(id, s), c => !!c.actions, 5000);
  const only = $derived(record.data?.action.targets.length === 1 ? record.data.action.targets[0] : undefined);
  const isWaiting = $derived(record.data?.state === 'WAITING' && may('GET /api/v1/work/items'));
  const instance = $derived(only?.processInstanceKey);
  const transaction = $derived(only?.transactionId);
  const batchId = $derived(only?.batchId);
  const payment = load(async s => {
    if (transaction) return (await payhub.transfers({ reference: transaction }, s)).items.find(x => x.transactionId === transaction);
    return instance ? (await payhub.paymentOf(instance, s)).payment : undefined;
  }, c => !!c.actions);
  let view = $state({ page: 1, mark: '' });
  let leftOut = $state<number[]>([]);
  const batch = load(async s => (batchId ? batches.preview(batchId, view, s) : undefined), undefined, batches.lookupPollMs, found => batches.isLookingUp(found));
  const work = load(async s => (isWaiting ? (await payhub.workItems({ id: 'approvals:' + id }, s)).items[0] : undefined), c => !!c.actions);
  const evidence = $derived(isWaiting && !batchId ? work.data?.evidence : undefined);
  const address = (x: Target) => (x.breakId ? to('/breaks/' + part(x.breakId)) : x.day ? to(`/days/${part(x.tenantId ?? '')}/${part(x.day)}`)
    : x.batchId ? to('/batches/' + part(x.batchId)) : x.inboxKey ? to('/inbox/' + part(x.inboxKey)) : x.transactionId ? to('/payments/' + part(x.transactionId)) : to('/instances/' + part(x.processInstanceKey ?? '')));
</script>

<Answer of={record}>
  {#snippet children(a)}
    {const explanation = $derived(explain(a.state === 'WAITING' ? a.action : withoutForecasts(a.action)))}
    {const approval = $derived(batch.data ? approveBatch(a, batch.data, leftOut) : { ...answer(a, true), evidence })}
    {const rowsLeftOut = $derived([...a.action.leaveOut ?? [], ...a.approval?.leaveOut ?? []])}
    <div class="stack">
      <header class="head">
        <div><p class="small"><a href={to('/actions')}>{t('actions')}</a></p><h1 tabindex="-1">{titleOf(a)}</h1><p class="row"><Badge kind="action" value={a.state} /></p></div>
        {#if a.state === 'WAITING'}<div class="row"><ActButton class="main" disabled={!!batchId && !batch.data && !batch.problem} act={approval} done={record.again}>{t('act.approve')}</ActButton><ActButton act={answer(a, false)} done={record.again}>{t('act.refuse')}</ActButton></div>{/if}
      </header>
      {#if batch.data?.review && a.state === 'WAITING'}<Review batch={batch.data} select={mark => { view = { page: 1, mark }; }} />{/if}
      <section class="card">
        {#if evidence}<div class="pad part"><ItemText item={evidence} /></div>{/if}
        {#if explanation.outcome}<div class="pad part"><Explanation of={a.state === 'WAITING' ? explanation : { ...explanation, caption: t('action.requested.movements') }} /></div>{/if}
        <dl class="facts pad">
          <dt>{t('action.by')}</dt><dd>{a.action.by}, <Time at={a.action.at} /></dd>
          <dt>{t('action.reason')}</dt><dd class="wrap">{a.action.reason}</dd>
          {#if a.action.decision}<dt>{t('action.decision')}</dt><dd>{[a.action.operation && named('operation', a.action.operation), named('decision', a.action.decision)].filter(Boolean).join(': ')} {a.action.reference ?? ''}{#if a.action.pending}<div class="bad">{t('action.pending')}</div>{/if}</dd>
          {:else if a.action.reference}<dt>{t('money.reference')}</dt><dd class="wrap">{a.action.reference}</dd>{/if}
          {#if a.action.settle}<dt>{t('action.decision')}</dt><dd class="wrap">{named('queue', a.action.settle)} {a.action.attach?.target ?? ''}</dd>{/if}
          {#if a.action.targetProcessDefinitionKey}<dt>{t('migrate.target')}</dt><dd><a class="mono" href={to('/processes/' + part(a.action.targetProcessDefinitionKey))}>{a.action.targetProcessDefinitionKey}</a></dd>{/if}
          {#if a.action.elements}<dt>{t('migrate.mapping')}</dt><dd class="mono wrap">{Object.entries(a.action.elements).map(([from, target]) => `${from} → ${target}`).join(', ')}</dd>{/if}
          {#if a.action.amount}<dt>{t('payment.amount')}</dt><dd>{money(a.action.amount.amount, a.action.amount.currency)}</dd>{/if}
          {#if rowsLeftOut.length}<dt>{t('batch.leftOut')}</dt><dd class="wrap">{rowsLeftOut.join(', ')}</dd>{/if}
          {#if a.action.variables}<dt>{t('variables')}</dt><dd><Command variables={a.action.variables} deploys={['engine', 'apply-settings'].includes(a.action.kind)} /></dd>{/if}
          {#if otherDetails(a).length}<dt>{t('action.details')}</dt><dd class="wrap">{#each otherDetails(a) as [path, value], i (i)}<div><span class="mono soft">{path}</span> {#if path.endsWith('.effect')}<Said text={value} />{:else}{value}{/if}</div>{/each}</dd>{/if}
          {#if a.approval}<dt>{a.approval.approve ? t('action.approved') : t('action.refused')}</dt><dd class="wrap">{a.approval.by}, <Time at={a.approval.at} />: {a.approval.reason}</dd>
          {:else if a.action.approval}<dt>{t('action.approval')}</dt><dd>{t('action.approval.needed')}{#if a.action.until}, {t('action.approval.until')} <Time at={a.action.until} />{/if}</dd>{/if}
          <dt>{t('action.id')}</dt><dd><Id value={a.action.id} what={t('action.id')} /></dd>
        </dl>
      </section>
      {#if a.action.dayClose}
        <DayFigures day={a.action.dayClose as finance.DayFigures} />
        <Technical texts={flat('dayClose', a.action.dayClose).map(pair => pair.join(' '))} />
      {/if}
      {#if payment.data}
        <section class="card"><header><h2>{t('payment')}</h2></header><TransferRows transfers={[payment.data]} label={t('payment')} /></section>
      {/if}
      {#if batch.data}
        <section class="card">
          <header><h2 class="wrap">{batch.data.file || batch.data.correlationId}</h2></header>
          <dl class="facts pad"><Facts batch={batch.data} /></dl>
        </section>
        {#if batch.data.review}<HeldRows batch={batch.data} bind:view bind:leftOut requested={rowsLeftOut} mayChoose={a.state === 'WAITING' && !!approval.isPermitted} />{/if}
      {/if}
      <section class="card"><header><h2>{t('action.targets')}</h2></header>
        <ul>{#each a.actionResult?.items ?? a.action.targets as x, i (i)}
          <li>{#if x.account || x.webhookId}<span class="mono wrap">{x.tenantId} / {x.account ?? `webhook ${x.webhookId}`}</span>{:else if x.rail || a.action.kind === 'confirm-move'}<a class="mono wrap" href={to('/places')}>{placeName(x)}</a>{:else}<a class="mono wrap" href={address(x)}>{x.breakId || (x.day && `${x.tenantId}, ${x.day}`) || x.batchId || x.inboxKey || x.transactionId || x.processInstanceKey}</a>{/if}{#if x.booking}<Booking booking={x.booking} />{/if}{#if x.statement}<StatementBreaks statement={x.statement} />{/if}{#if 'detail' in x}<div><Outcome of={x as { done: boolean; detail: string }} /></div>{/if}</li>
        {/each}</ul>
      </section>
    </div>
  {/snippet}
</Answer>

<style>
  .head { display: flex; justify-content: space-between; align-items: end; gap: 1rem; flex-wrap: wrap; }
  .head p { margin-top: .3rem; }
  .pad { padding: .9rem 1rem; }
  .part { border-bottom: 1px solid var(--line); }
  li { display: flex; flex-wrap: wrap; gap: .25rem 1.5rem; padding: .5rem 1rem; }
  li + li { border-top: 1px solid var(--line); }
</style>
