<script lang="ts">
  import { limitTo } from '../api/access.svelte';
  import * as finance from '../api/finance';
  import * as payhub from '../api/payhub';
  import { money, place } from '../format';
  import { load } from '../load.svelte';
  import ActionRows from '../parts/ActionRows.svelte';
  import Answer from '../parts/Answer.svelte';
  import Badge from '../parts/Badge.svelte';
  import BreakActions from '../parts/BreakActions.svelte';
  import Said from '../parts/Said.svelte';
  import StateOf from '../parts/StateOf.svelte';
  import Time from '../parts/Time.svelte';
  import { part, to } from '../route.svelte';
  import { named, t } from '../texts/index.svelte';

  let { id }: { id: string } = $props();
  const found = load(s => finance.breakCase(id, s), c => !!c.actions, 5000);
  const waiting = load(s => payhub.actions({ state: 'WAITING', target: id }, s), c => !!c.actions, 5000);
  limitTo(() => [found.data?.tenantId]);
</script>

<Answer of={found}>
  {#snippet children(c)}
    {const b = $derived(c.break)}
    <div class="stack">
      <header class="head">
        <div>
          <p class="small"><a href={to('/breaks')}>{t('breaks')}</a></p>
          <h1 tabindex="-1">{named('break', b.kind)}</h1>
          <p class="row"><Badge kind="case" value={c.state} /><span class="soft wrap detail">{#if c.state === 'CLEARED'}{t('case.CLEARED.means')}{:else}<Said text={b.detail} />{/if}</span></p>
        </div>
        <BreakActions cases={[c]} done={() => { found.again(); waiting.again(); }} />
      </header>
      {#if c.reversed}<p class="effect">{t('book.reversed')} <a href={to('/breaks?tenant=' + part(c.tenantId))}>{t('book.reversed.next')}</a></p>{/if}
      {#if waiting.data?.items.length}<section class="card"><header><h2>{t('breaks.waiting')}</h2></header><ActionRows actions={waiting.data.items} /></section>{/if}
      <div class="two">
        <section class="card" aria-label={t('break.hub')}><header><h2>{t('break.hub')}</h2></header>
          {#if b.processInstanceKey}
            <p class="sum">{money(b.amount, b.currency)}</p>
            <dl class="facts">
              <dt>{t('payment.state')}</dt><dd><StateOf id={b.processInstanceKey} state={b.state ?? ''} /></dd>
              <dt>{t('payment')}</dt><dd><a class="mono wrap" href={to('/payments/' + part(b.processInstanceKey))}>{b.transactionId}</a></dd>
            </dl>
          {:else if b.kind === 'suspense-difference'}
            <p class="sum">{money(b.amount, b.currency)}</p>
            <dl class="facts"><dt>{t('break.suspense.items')}</dt><dd><a href={to('/suspense', { tenant: c.tenantId })}>{t('break.suspense.list')}</a></dd></dl>
          {:else}<p class="sum soft">{t('breaks.nothing')}</p>{/if}
        </section>
        <section class="card" aria-label={named('breaks.in', b.source)}><header><h2>{named('breaks.in', b.source)}</h2>{#if b.place && b.place !== 'books'}<span class="soft small">{place(b.place)}</span>{/if}</header>
          <p class={['sum', { soft: !b.foundAmount }]}>{money(b.foundAmount, b.foundCurrency) || t('breaks.nothing')}</p>
          <dl class="facts">
            {#if !b.processInstanceKey}<dt>{t('money.reference')}</dt><dd class="mono wrap">{b.transactionId}</dd>{/if}
            {#if b.item}
              {#if b.item.direction}<dt>{t('item.direction')}</dt><dd>{t(`item.${b.item.direction}`)}</dd>{/if}
              {#if b.item.descriptionText}<dt>{t('column.description')}</dt><dd class="wrap">{b.item.descriptionText}</dd>{/if}
              {#if b.item.date}<dt>{t('column.date')}</dt><dd>{b.item.date}</dd>{/if}
              {#if b.item.account}<dt>{t('accounts.account')}</dt><dd class="mono wrap">{b.item.account}</dd>{/if}
              <dt>{t('position.difference')}</dt><dd>{money(b.item.amount, b.item.currency)}</dd>
            {/if}
            {#if b.account}<dt>{t('accounts.account')}</dt><dd class="mono wrap">{b.account}</dd>{/if}
            {#if b.evidence}<dt>{t('breaks.evidence')}</dt><dd class="wrap">{b.evidence.replace(/\bline (\d+)/g, (_, n) => t('said.line', { n }))}</dd>{/if}
          </dl>
        </section>
        <section class="card"><header><h2>{t('payment.facts')}</h2></header>
          <dl class="facts">
            <dt>{t('run.tenant')}</dt><dd>{c.tenantId}</dd>
            <dt>{t('run.date')}</dt><dd><a href={to(`/days/${part(c.tenantId)}/${c.date}`)}>{c.date}</a></dd>
            <dt>{t('breaks.opened')}</dt><dd><a href={to('/reconciliations/' + part(c.reconciliationId))}><Time at={c.openedAt} /></a></dd>
            <dt>{t('breaks.owner')}</dt><dd class={['wrap', { soft: !c.owner }]}>{c.owner || t('breaks.owner.none')}</dd>
            {#if c.closedAt}<dt>{named('case', c.state)}</dt><dd class="wrap">{#if c.state === 'CLEARED'}<a href={to('/reconciliations/' + part(c.closedBy ?? ''))}><Time at={c.closedAt} /></a>{:else}{c.closedBy}, <Time at={c.closedAt} />{/if}</dd>{/if}
          </dl>
        </section>
        <section class="card"><header><h2>{t('breaks.notes')}</h2></header>
          <ol>
            {#each c.notes ?? [] as n (n.actionId)}
              <li><p class="soft small">{n.by}, <Time at={n.at} />{#if n.what === 'assign'}{' · '}{n.assignee ? t('breaks.assigned', { name: n.assignee }) : t('breaks.owner.none')}{:else if n.what !== 'note'}{' · '}{named('breaks', n.what)}{/if}</p><p class="wrap">{n.text}</p></li>
            {:else}<li class="soft">{t('breaks.notes.none')}</li>{/each}
          </ol>
        </section>
      </div>
    </div>
  {/snippet}
</Answer>

<style>
  .head { display: flex; justify-content: space-between; align-items: end; gap: 1rem; flex-wrap: wrap; }
  .head p { margin-top: .3rem; }
  .detail::first-letter { text-transform: uppercase; }
  .two { display: grid; grid-template-columns: repeat(2, minmax(0, 1fr)); gap: 1rem; }
  .sum { padding: .9rem 1rem 0; font-size: var(--xl); font-weight: 600; }
  .sum.soft { font-weight: 400; }
  dl { padding: .9rem 1rem; }
  li { padding: .6rem 1rem; }
  li + li { border-top: 1px solid var(--line); }
  @media (max-width: 44rem) { .two { grid-template-columns: minmax(0, 1fr); } }
</style>
