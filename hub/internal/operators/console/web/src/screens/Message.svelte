<script lang="ts">
  import { resolveMessage, queueActs } from '../act/acts';
  import { limitTo } from '../api/access.svelte';
  import { written } from '../api/json';
  import * as payhub from '../api/payhub';
  import { amount, idOf, nameOf, shownState } from '../format';
  import { load } from '../load.svelte';
  import ActButton from '../parts/ActButton.svelte';
  import Answer from '../parts/Answer.svelte';
  import Badge from '../parts/Badge.svelte';
  import Id from '../parts/Id.svelte';
  import Said from '../parts/Said.svelte';
  import Technical from '../parts/Technical.svelte';
  import Time from '../parts/Time.svelte';
  import { exceptionOf } from '../reasons';
  import { go, part, to } from '../route.svelte';
  import { named, t } from '../texts/index.svelte';

  let { id }: { id: string } = $props();
  const message = load(s => payhub.inbound(id, s), () => true, 5000);
  limitTo(() => [message.data?.tenantId]);
  // The entry of a break has that break's id at the start of its correlation key.
  $effect(() => {
    const m = message.data;
    if (m?.source === 'reconciliation' && m.message?.key) go(to('/breaks/' + part(m.message.key.split('-')[0])), true);
  });
</script>

<Answer of={message}>
  {#snippet children(m)}
    <div class="stack">
      <header class="head">
        <div><p class="small"><a href={to('/inbox')}>{t('inbox')}</a></p><h1 tabindex="-1">{m.name}</h1><p class="row"><Badge kind="inbox" value={m.outcome} /><span class="soft wrap">{exceptionOf(m)}</span></p><Technical texts={[m.status.reason]} /></div>
        {#if m.open}<div class="row">{#each queueActs as what (what)}<ActButton act={resolveMessage(m, what)} done={message.again}>{t(`queue.${what}`)}</ActButton>{/each}</div>{/if}
      </header>
      {#if m.matches?.length}
        <section class="card"><header><h2>{t('message.matches')}</h2></header>
          <ul>{#each m.matches as x (x.transfer.processInstanceKey)}
            <li><Badge kind="payment" value={shownState(x.transfer)} /><a href={to('/payments/' + part(idOf(x.transfer)))}>{amount(x.transfer.amount, x.transfer.currency)} {x.transfer.currency}, {nameOf(x.transfer, 'payer')} → {nameOf(x.transfer, 'payee')}</a>
              <span class="soft small">{t('message.because', { what: x.because.map(fact => named('because', fact)).join(', ') })}</span>
              {#if m.open}<ActButton act={resolveMessage(m, 'attach', x.transfer.processInstanceKey)} done={message.again}>{t('queue.attach')}</ActButton>{/if}</li>
          {/each}</ul>
        </section>
      {/if}
      <div class="two">
        <section class="card"><header><h2>{t('message.facts')}</h2></header>
          <dl class="facts">
            <dt>{t('inbox.from')}</dt><dd class="wrap">{m.source} ({m.channel})</dd>
            <dt>{t('payments.tenant')}</dt><dd>{m.tenantId}</dd>
            <dt>{t('inbox.since')}</dt><dd><Time at={m.since} /></dd>
            {#if m.facts.amount?.amount}<dt>{t('payment.amount')}</dt><dd>{amount(m.facts.amount.amount, m.facts.amount.currency)} {m.facts.amount.currency}</dd>{/if}
            {#if m.facts.payer}<dt>{t('payment.payer')}</dt><dd class="wrap">{m.facts.payer}</dd>{/if}
            {#if m.facts.payee}<dt>{t('payment.payee')}</dt><dd class="wrap">{m.facts.payee}</dd>{/if}
            {#if m.facts.state}<dt>{t('message.says')}</dt><dd class="wrap">{m.facts.state}</dd>{/if}
            {#if m.message?.key}<dt>{t('message.waits')}</dt><dd><Id value={m.message.key} what={t('message.waits')} /></dd>{/if}
            <dt>{t('message.key')}</dt><dd><Id value={m.key} what={t('message.key')} /></dd>
          </dl>
        </section>
        <section class="card"><details class="technical"><summary>{t('message.steps')}</summary>
          <ol>{#each m.status.steps ?? [] as s, i (i)}<li><span class="soft small"><Time at={s.at} /></span><span class="wrap"><Said text={`${s.what}: ${s.got}`} />{#if s.by}{' '}({s.by}{s.note ? ': ' + s.note : ''}){/if}</span></li>{/each}</ol>
        </details></section>
      </div>
      {#if m.message?.raw}
        <section class="card"><details class="technical"><summary>{t('message.raw')}</summary><pre class="wrap">{m.message.raw.method} {m.message.raw.path}
{#each Object.entries(m.message.raw.headers ?? {}) as [k, v] (k)}{k}: {v}
{/each}
{m.message.raw.body}</pre></details></section>
      {:else if m.message?.variables}<section class="card"><pre class="wrap">{written(m.message.variables)}</pre></section>{/if}
    </div>
  {/snippet}
</Answer>

<style>
  .head { display: flex; justify-content: space-between; align-items: end; gap: 1rem; flex-wrap: wrap; }
  .head .row { margin-top: .3rem; }
  .two { display: grid; grid-template-columns: 1fr 1fr; gap: 1rem; align-items: start; }
  .two > * { min-width: 0; }
  dl, pre, summary { padding: .9rem 1rem; }
  summary { cursor: pointer; font-weight: 600; }
  pre { white-space: pre-wrap; }
  li { display: flex; flex-wrap: wrap; align-items: center; gap: .25rem 1rem; padding: .5rem 1rem; }
  li + li { border-top: 1px solid var(--line); }
  ul :global(button) { margin-left: auto; }
  @media (max-width: 60rem) { .two { grid-template-columns: minmax(0, 1fr); } }
</style>
