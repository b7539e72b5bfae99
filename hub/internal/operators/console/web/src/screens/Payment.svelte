<script lang="ts">
  import { cancel, change, decide, pendingOperation, refund, resolve, retry } from '../act/acts';
  import { ask } from '../act/ask.svelte';
  import { limitTo, may } from '../api/access.svelte';
  import * as payhub from '../api/payhub';
  import type { TransferDetail } from '../api/types';
  import Flow from '../flow/Flow.svelte';
  import Legs from '../flow/Legs.svelte';
  import Money from '../flow/Money.svelte';
  import { amount, duration, hasFee, idOf, isPhone, isReturnOfPayout, legName, nameOf, party, shownState, words } from '../format';
  import { load } from '../load.svelte';
  import ActButton from '../parts/ActButton.svelte';
  import ActionRows from '../parts/ActionRows.svelte';
  import Answer from '../parts/Answer.svelte';
  import Badge from '../parts/Badge.svelte';
  import Callbacks from '../parts/Callbacks.svelte';
  import Id from '../parts/Id.svelte';
  import Journal from '../parts/Journal.svelte';
  import PaymentTimeline from '../parts/PaymentTimeline.svelte';
  import PaymentWaits from '../parts/PaymentWaits.svelte';
  import Products from '../parts/Products.svelte';
  import Refunds from '../parts/Refunds.svelte';
  import Returns from '../parts/Returns.svelte';
  import Said from '../parts/Said.svelte';
  import SuspenseActions from '../parts/SuspenseActions.svelte';
  import SuspenseExits from '../parts/SuspenseExits.svelte';
  import Technical from '../parts/Technical.svelte';
  import Time from '../parts/Time.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import Whereabouts from '../parts/Whereabouts.svelte';
  import { adviceOf, reasonOf } from '../reasons';
  import { feeReturnedBy, haveReturnedFees } from '../refunds';
  import { go, part, route, to } from '../route.svelte';
  import { named, t } from '../texts/index.svelte';

  let { id }: { id: string } = $props();
  const payment = load(s => payhub.transfer(id, s), c => !!(c.transfers?.some(x => x.transactionId === id || x.processInstanceKey === id) || c.incidents || c.actions), 5000);
  const record = load(s => payhub.record(id, s), c => !!(c.transfers || c.actions), 5000);
  const story = load(s => payhub.timeline(id, s), c => !!(c.transfers || c.incidents || c.actions), 5000);
  /** The box with the reason has these already. */
  const explained = ['entry.wait.incident', 'entry.wait.doubt'];
  const waits = $derived(story.data?.timeline?.filter(e => e.kind === 'wait' && !explained.includes(e.wording?.text ?? '')) ?? []);
  /** Nothing of a scheduled payment is under way, so stopping its flow cancels it. */
  const stop = $derived(waits.some(e => e.wording?.text === 'entry.wait.scheduled') ? 'act.cancel.payment' : 'act.cancel');
  /** The state of the refunds that have not ended. */
  const refunding = $derived.by(() => {
    const states = record.data?.refunds.map(r => r.state) ?? [];
    return states.includes('IN_DOUBT') ? 'IN_DOUBT' : states.includes('RECEIVED') || states.includes('RESERVED') ? 'PENDING' : '';
  });
  const returnedFee = $derived(feeReturnedBy(record.data?.refunds ?? []));
  const tenants = limitTo(() => [payment.data?.tenantId, payment.data?.payeeTenantId]);
  // The id of a refund names its request. The payment that moves its money has the parties and the outcome.
  const refundsPayment = $derived(payment.data?.request && payment.data.details?.summary?.kind === 'refund' && !route.query.has('request')
    ? payment.data.details.transferId : undefined);
  const found = load(async s => refundsPayment && payhub.transfer(refundsPayment, s), c => !!c.transfers, 1000, () => !!refundsPayment);
  $effect(() => { if (found.data) go(to('/payments/' + part(found.data.transactionId)), true); });
  let picked = $state('');

  const open = (x: TransferDetail) => x.incidents.filter(i => !i.resolvedAt);
  /** The flow to look at: where it is stuck, else the last one that runs, else the payment's own. */
  const shown = (x: TransferDetail) => picked || open(x)[0]?.processInstanceKey || x.instances.findLast(i => i.state === 'ACTIVE')?.processInstanceKey || x.processInstanceKey;
  const runs = (x: TransferDetail) => !x.endedAt && x.instances.some(i => i.processInstanceKey === x.processInstanceKey && i.state === 'ACTIVE');
  /** The legs of a released flow are only inferred, and its operations have no state. */
  const hasLegs = (x: TransferDetail) => !!x.details?.legs?.length && (x.details.movements ?? []).every(m => m.state);
  const kind = (x: TransferDetail) => (x.request ? 'request' : 'payment');
  /** payhub gives a refund or a return without a note the English name of its kind. */
  const noteOf = ({ details: d }: TransferDetail) => (d?.note === { refund: 'Refund', return: 'Return' }[d?.summary?.kind as string] ? named('kind', d!.summary!.kind) : d?.note);
  const subject = (x: TransferDetail) => `${amount(x.amount, x.currency)} ${x.currency}, ${nameOf(x, 'payer')} → ${nameOf(x, 'payee')}`;
</script>

<Answer of={payment} lines={14}>
  {#snippet children(x)}
    {const summary = $derived(x.details?.summary)}
    {const isBack = $derived(isReturnOfPayout(x))}
    <div class="stack">
      <header class="head">
        <div>
          <p class="small"><a href={to('/payments')}>{t('payments')}</a></p>
          <h1 tabindex="-1">{amount(x.amount, x.currency)} {x.currency} <span class="soft">{x.payer && x.payee ? t('payment.from.to', { payer: nameOf(x, 'payer'), payee: nameOf(x, 'payee') }) : named('kind', summary?.kind ?? '')}</span></h1>
          <p class="row"><Badge kind={kind(x)} value={shownState(x)} />{#if refunding}<Badge kind="refund" value={refunding} />{/if}
            <span class="soft">{record.data?.refunded && !x.details?.returns ? t('refunds.total', { amount: `${amount(record.data.refunded, x.currency)} ${x.currency}` }) : named(kind(x), `${shownState(x)}.means`)}</span>
            {#if returnedFee}<span class="soft">{t('refunds.fee', { fee: returnedFee })}</span>{/if}</p>
        </div>
        <div class="row acts">
          {#if open(x).length}<ActButton class="main" data-key="r" aria-keyshortcuts="r" act={retry(x)} done={payment.again}>{t('act.retry')}</ActButton>{/if}
          {#if x.state === 'IN_DOUBT' || pendingOperation(x)}<ActButton class={{ main: x.state === 'IN_DOUBT' && !open(x).length }} data-key="d" aria-keyshortcuts="d" act={decide(x)} done={payment.again}>{t('act.decide')}</ActButton>{/if}
          {#if x.details?.legs?.some(l => l.id === 'payee' && l.role === 'suspense')}<SuspenseActions transfer={x} done={payment.again} />
          {:else if record.data?.refundable}<ActButton act={refund(x, record.data!)} done={() => { payment.again(); record.again(); }}>{t('act.refund')}</ActButton>{/if}
          {#if runs(x)}<ActButton act={cancel(x.processInstanceKey, subject(x), stop)} done={payment.again}>{t(stop)}</ActButton>{/if}
        </div>
      </header>

      {#if open(x).length || summary?.reasonCode || (x.reason && ['ABORTED', 'REJECTED', 'IN_DOUBT'].includes(x.state))}
        <section class={['why', { stuck: open(x).length }]} aria-label={t('payment.why')}>
          <h2>{open(x).length ? t('payment.why.stuck') : t('payment.why')}</h2>
          {#each open(x) as i (i.incidentKey)}
            <p class="stop"><span class="wrap"><strong>{words(i.elementId)}</strong>: <Said text={i.errorMessage} /> <span class="soft">(<Time at={i.createdAt} />)</span></span><ActButton act={resolve(i)} done={payment.again}>{t('act.incident')}</ActButton></p>
          {:else}<p class="wrap">{reasonOf(summary?.reasonCode || 'OTHER', summary?.failure)}</p>{/each}
          {#if open(x).length}<p class="soft">{t('payment.why.retry')}</p>{:else if !x.late}<p>{adviceOf(summary?.reasonCode ?? '')}</p>{/if}
          {#if summary?.duplicateOf}<p><a href={to('/payments/' + part(summary.duplicateOf))}>{t('payment.duplicateOf')}</a></p>{/if}
          <Technical texts={[x.reason]} />
        </section>
      {/if}
      {#if waits.length}<PaymentWaits {waits} />{/if}
      {#if x.late}
        <section class="why" aria-label={t('payment.late')}>
          <h2>{t('payment.late')}</h2>
          <p class="row"><Badge kind="payment" value={x.late.endedAs} /> → <Badge kind="payment" value={x.state} /> <span class="soft"><Time at={x.late.changedAt} /></span></p>
          <Technical texts={[x.late.reason]} />
          <p class="row">{#if x.late.inboundKey}<a href={to('/inbox/' + part(x.late.inboundKey))}>{t('payment.late.message')}</a>{/if}{#if x.late.processInstanceKey}<a href={to('/instances/' + x.late.processInstanceKey)}>{t('payment.late.flow')}</a>{/if}</p>
        </section>
      {/if}

      {#if record.problem && record.problem.kind !== 'lost'}<Trouble problem={record.problem} again={record.again} />{/if}
      <section class="card" aria-label={t('payment.facts')}><header><h2>{t('payment.facts')}</h2></header>
        <div class="two pad">
          <dl class="facts">
            {#if summary}<dt>{t('payment.kind')}</dt><dd>{named('kind', summary.kind)}</dd>{/if}
            {#if x.details?.grant}<dt>{t('payment.grant')}</dt><dd class="wrap">{x.details.grant}</dd>{/if}
            {#if summary?.receipt}<dt>{t('payment.receipt')}</dt><dd><Id value={summary.receipt} what={t('payment.receipt')} /></dd>{/if}
            {#each ['payer', 'payee'] as const as side (side)}
              <dt>{t(isBack ? `legs.back.${side}` : `payment.${side}`)}</dt>
              <dd class="wrap">
                {summary?.[`${side}Name`] ?? ''} <span class={['soft', { whole: isPhone(party(x[side])) }]}>{party(x[side])}</span>
                {#if x.details?.[side].name && x.details[side].name !== nameOf(x, side)}<div class="soft">{t('suspense.typed')} “{x.details[side].name}”</div>{/if}
                {#if side === 'payee' && summary?.holder}<div class="wait">{t('payment.holder', { name: summary.holder })}</div>{/if}
              </dd>
            {/each}
            {#if x.details?.note}<dt>{t('payment.note')}</dt><dd class="wrap">{noteOf(x)}</dd>{/if}
            <dt>{t('payment.started')}</dt><dd>{#if x.startedAt}<Time at={x.startedAt} absolute />{:else}–{/if}{#if x.startedAt && x.endedAt}<span class="soft">, {t('payment.took', { time: duration(x.endedAt - x.startedAt) })}</span>{/if}</dd>
            {#if hasFee(x, 'payer')}<dt>{t('payment.fee.payer')}</dt><dd>{amount(x.details!.payer.fee!, x.details!.payer.feeCurrency)} {x.details!.payer.feeCurrency}</dd>{/if}
            {#if x.details?.debit && hasFee(x, 'payer')}<dt>{t('payment.debit')}</dt><dd>{amount(x.details.debit.amount, x.details.debit.currency)} {x.details.debit.currency}</dd>{/if}
            {#if hasFee(x, 'payee')}<dt>{t('payment.fee.payee')}</dt><dd>{amount(x.details!.payee.fee!, x.details!.payee.feeCurrency)} {x.details!.payee.feeCurrency}</dd>{/if}
            {#if x.details?.batchId}<dt>{t('payment.batch')}</dt><dd>{#if x.details.batchRow}<a href={to('/batches/' + part(x.details.batchId))}>{t('payment.row', { row: x.details.batchRow })}</a>{:else}<Id value={x.details.batchId} what={t('payment.batch')} />{/if}</dd>{/if}
          </dl>
          <dl class="facts">
            {#if x.details?.createdBy}<dt>{t('payment.createdBy')}</dt><dd class="wrap"><a href={to('/payments', { createdBy: x.details.createdBy })}>{x.details.createdBy}</a></dd>{/if}
            {#if x.clientRefId}<dt>{t('payment.reference')}</dt><dd><Id value={x.clientRefId} what={t('payment.reference')} /></dd>{/if}
            {#if x.clientCorrelationId}<dt>{t('payment.correlation')}</dt><dd><Id value={x.clientCorrelationId} what={t('payment.correlation')} /></dd>{/if}
            <dt>{t('payment.id')}</dt><dd><Id value={x.transactionId} what={t('payment.id')} /></dd>
            {#if x.details?.transferId}<dt>{t('request.transfer')}</dt><dd><a class="mono wrap" href={to('/payments/' + part(x.details.transferId))}>{x.details.transferId}</a></dd>{/if}
            {#if x.details?.originalTransactionId && !x.details.returnOf}<dt>{t(summary?.kind === 'refund' ? 'payment.original' : 'payment.drawsOn')}</dt><dd><a class="mono wrap" href={to('/payments/' + part(x.details.originalTransactionId))}>{x.details.originalTransactionId}</a></dd>{/if}
            {#if x.details?.startedBy}<dt>{t('payment.startedBy')}</dt><dd><a class="mono wrap" href={to('/payments/' + part(x.details.startedBy))}>{x.details.startedBy}</a></dd>{/if}
            {#if x.details?.returnOf}<dt>{t('payment.returnOf')}</dt><dd><a class="mono wrap" href={to('/payments/' + part(x.details.returnOf))}>{x.details.returnOf}</a></dd>{/if}
            {#if x.details?.quoteId}<dt>{t('payment.quote')}</dt><dd><Id value={x.details.quoteId} what={t('payment.quote')} /></dd>{/if}
            <dt>{t('payment.instance')}</dt><dd><a class="mono" href={to('/instances/' + x.processInstanceKey)}>{x.processInstanceKey}</a></dd>
            {#if x.details?.failedAttempts}<dt>{t('payment.attempts')}</dt><dd>{x.details.failedAttempts}</dd>{/if}
          </dl>
        </div>
      </section>
      {#if x.products?.length}<Products products={x.products} hasFailed={x.state === 'ABORTED'} areFeesReturned={haveReturnedFees(record.data?.refunds ?? [])} />{/if}
      {#if (x.state === 'COMMITTED' || x.details?.granted) && hasLegs(x)}<Whereabouts transfer={x} subject={subject(x)} />{/if}
      {#each x.details?.suspense ?? [] as held, i (i)}<SuspenseExits {held} />{/each}
      {#if x.details?.returns?.length}<Returns returns={x.details.returns} />{/if}
      {#if record.data?.refunds.length}<Refunds record={record.data} currency={x.currency} />{/if}

      {#if !x.request}
      <section class="card"><header><h2>{t('money')}</h2></header>
        <Money transfer={x} />
        {#if x.details?.legs?.length}<Legs legs={x.details.legs} {isBack} />{/if}
        {#if x.details?.movements?.length}
          <details><summary>{t('money.movements')} <span class="count">{x.details.movements.length}</span></summary>
            <div class="scroll"><table class="folds">
              <thead><tr><th>{t('money.operation')}</th><th>{t('money.ledger')}</th><th>{t('money.outcome')}</th><th>{t('money.reference')}</th><th>{t('money.key')}</th></tr></thead>
              <tbody>{#each x.details.movements as m, i (i)}
                <tr><td><strong>{named('operation', m.operation)}</strong>{#if m.leg}{' '}<span class="soft">{legName(m.leg)}</span>{/if}</td><td>{m.tenantId}{m.rail ? ` / ${m.rail}` : ''}</td><td class="wide">{#if m.state}<Badge kind="progress" value={m.state} />{:else}<Badge kind="outcome" value={m.outcome || 'open'} />{/if} <span class="soft small wrap">{reasonOf(m.code)}</span><Technical texts={[m.reason]} /></td>
                  <td>{#if m.reference && m.reference !== m.key}<Id value={m.reference} what={t('money.reference')} />{/if}</td><td class="wide key">{#if m.key}<Id value={m.key} what={t('money.key')} />{/if}</td></tr>
              {/each}</tbody>
            </table></div>
          </details>
        {/if}
      </section>
      {/if}

      <PaymentTimeline {story} />

      <section class="card"><header><h2>{t('payment.actions')}</h2></header>
        {#if x.actions.length}<ActionRows actions={x.actions} />{:else}<p class="pad soft">{t('payment.actions.none')}</p>{/if}
      </section>
      {#if record.data?.callbacks.length}<Callbacks record={record.data} />{/if}

      <section class="card"><header><h2>{t('flow')}</h2>
        {#if x.instances.length > 1}
          <div class="row" role="group" aria-label={t('flow.instances')}>{#each x.instances as i (i.processInstanceKey)}<button type="button" class="plain small" aria-pressed={shown(x) === i.processInstanceKey} onclick={() => { picked = i.processInstanceKey; }}>{words(i.processDefinitionId)}{#if i.hasIncident}<span class="bad"> !</span>{/if}</button>{/each}</div>
        {/if}
      </header>
        {#key shown(x)}<Flow instance={shown(x)} change={may(`POST /api/v1/instances/${shown(x)}/variables`, tenants()) ? v => ask(change(shown(x), v), payment.again) : undefined} known />{/key}
      </section>

      {#if record.data && !x.request}<Journal record={record.data} />{/if}
      <p class="soft small">{t('payment.command')} <code class="wrap">payhub payment show {idOf(x)}</code></p>
    </div>
  {/snippet}
</Answer>

<style>
  .head { display: flex; justify-content: space-between; align-items: start; gap: 1rem; flex-wrap: wrap; }
  .head h1 span { font-weight: 400; font-size: var(--l); letter-spacing: 0; }
  .head .row { margin-top: .4rem; }
  .acts { padding-top: .9rem; }
  .why { padding: .8rem 1rem; border-radius: var(--round); background: var(--sunk); display: grid; gap: .25rem; }
  .why p:empty { display: none; }
  dl { grid-template-columns: 9.5rem minmax(0, 1fr); }
  .stop { display: flex; justify-content: space-between; align-items: center; gap: 1rem; }
  .stop strong { display: inline-block; }
  .stop strong::first-letter { text-transform: uppercase; }
  .why.stuck { background: var(--bad-back); }
  summary { padding: .6rem 1rem; cursor: pointer; border-top: 1px solid var(--line); }
  .key { max-width: 18rem; }
  .pad { padding: .9rem 1rem; }
  .two { display: grid; grid-template-columns: 1fr 1fr; gap: .35rem 2rem; align-items: start; }
  .two > * { min-width: 0; }
  button[aria-pressed="true"] { background: var(--info-back); color: var(--link); font-weight: 600; }
  @media (max-width: 60rem) { .two { grid-template-columns: minmax(0, 1fr); } .acts { padding-top: 0; } }
  @media (max-width: 44rem) { dl { grid-template-columns: 6.5rem minmax(0, 1fr); } }
</style>
