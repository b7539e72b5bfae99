<script lang="ts">
  import { answer } from '../act/acts';
  import { signDay } from '../act/finance';
  import * as finance from '../api/finance';
  import { amount, count, money, place } from '../format';
  import { load } from '../load.svelte';
  import ActButton from '../parts/ActButton.svelte';
  import Answer from '../parts/Answer.svelte';
  import Badge from '../parts/Badge.svelte';
  import DayItems from '../parts/DayItems.svelte';
  import Empty from '../parts/Empty.svelte';
  import Said from '../parts/Said.svelte';
  import Time from '../parts/Time.svelte';
  import { part, to } from '../route.svelte';
  import { named, t } from '../texts/index.svelte';
  import SignedWork from '../work/SignedWork.svelte';

  let { tenant, date }: { tenant: string; date: string } = $props();
  const day = load(s => finance.day(tenant, date, s), c => !!c.actions, 5000);
  const path = $derived(finance.dayPath(tenant, date));
  const currencies = (d: finance.DayClose) => [...new Set(d.positions.map(p => p.currency))];
  const some = (text?: string) => /[1-9]/.test(text ?? '');
  let opened = $state.raw<{ position: finance.Position; line: string }>();
</script>

{#snippet figure(position: finance.Position, line: (typeof finance.movements)[number] | 'inFlight')}
  {@const sum = position[line]}
  <td class="end" class:soft={!sum.count}>
    {#if sum.count || some(sum.amount)}<span class="soft small n">({count(sum.count)})</span><button type="button" class="figure" onclick={() => { opened = { position, line }; }}>{amount(sum.amount, position.currency)}</button>
    {:else}{amount(sum.amount, position.currency)}{/if}
  </td>
{/snippet}

<Answer of={day} lines={12}>
  {#snippet children(d)}
    <div class="stack">
      <header class="head">
        <div>
          <p class="small"><a href={to('/days', { tenant })}>{t('days')}</a></p>
          <h1 tabindex="-1">{d.tenantId}, {d.date} <span class="soft">{d.timeZone}</span></h1>
          <p class="row"><Badge kind="day" value={d.state} /><span class="soft">
            {#if d.signature}<a href={to('/actions/' + part(d.signature.actionId))}>{t('day.signatures', { first: d.signature.preparedBy, second: d.signature.signedBy })}</a> ·
            {:else if d.pending}{t('day.pending', { name: d.pending.action.by })} ·{/if}
            {t('day.read')} <a href={to('/reconciliations/' + part(d.reconciliationId))}><Time at={d.readAt} absolute /></a></span></p>
        </div>
        <div class="row">
          <a class="button" href="{path}/positions.csv?bom=true" download="{tenant}-{date}-positions.csv">{t('day.csv')}</a>
          <a class="button" href="{path}/journal.csv?bom=true" download="{tenant}-{date}-journal.csv">{t('day.journal.csv')}</a>
          <a class="button" href="{path}/close.xlsx" download="{tenant}-{date}.xlsx">{t('day.xlsx')}</a>
          {#if d.pending}
            {@const pending = d.pending}
            <ActButton act={answer(pending, false)} done={day.again}>{t('act.refuse')}</ActButton>
            <ActButton class="main" act={{ ...answer(pending, true), title: 'day.countersign.title', button: 'day.countersign' }} done={day.again}>{t('day.countersign')}</ActButton>
          {:else if !d.signature}<ActButton class="main" disabled={!!d.obstacle} act={signDay(d)} done={day.again}>{t('day.sign')}</ActButton>{/if}
        </div>
      </header>

      {#if (d.obstacle && !d.pending) || d.openBreaks || d.withoutStatement.length || d.warnings.length || d.readAt < d.endsAt}
        <ul class="notes" aria-label={t('needs')}>
          {#if d.obstacle && !d.pending}<li><strong>{t('day.obstacle')}</strong> <Said text={d.obstacle} /></li>{/if}
          {#if d.openBreaks}<li><a href={to('/breaks', { tenant })}>{t(d.state === 'DRAFT' ? 'day.breaks' : 'day.breaks.then', { n: d.openBreaks })}</a></li>{/if}
          {#each d.withoutStatement as rail (rail)}<li>{t('day.unreconciled', { place: place(rail) })}</li>{/each}
          {#if d.readAt < d.endsAt}<li>{t('day.early')}</li>{/if}
          {#each d.warnings as warning, i (i)}<li class="wrap"><Said lead="said.wait" text={warning} /></li>{/each}
        </ul>
      {/if}

      {#if d.changes.length}
        <section class="card"><header><h2>{t('day.changes')}</h2><span class="soft small">{t('day.changes.more')}</span></header>
          <div class="scroll"><table class="folds" aria-label={t('day.changes')}>
            <thead><tr><th>{t('day.place')}</th><th>{t('action.what')}</th><th class="end">{t('payment.amount')}</th><th class="end">{t('day.booked')}</th></tr></thead>
            <tbody>{#each d.changes as c, i (i)}
              <tr><td>{place(c.place)}</td><td>{named('position', c.category)}</td><td class="end">{money(c.amount, c.currency)}</td>
                <td class="end wide" data-label={t('day.booked')}>{#if c.bookedOn}<a href={to(`/days/${part(tenant)}/${c.bookedOn}`)}>{c.bookedOn}</a>{:else}<span class="soft">{t('day.booked.next')}</span>{/if}</td></tr>
            {/each}</tbody>
          </table></div>
        </section>
      {/if}

      {#each currencies(d) as currency (currency)}
        {@const positions = d.positions.filter(p => p.currency === currency)}
        <section class="card">
          <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
          <div class="scroll" tabindex="0" role="group" aria-label={currency}><table class="positions" aria-label={t('day.positions', { currency })}>
            <thead><tr><th><h2>{t('day.positions', { currency })}</h2></th>{#each positions as p (p.place)}<th class="end">{place(p.place)}</th>{/each}</tr></thead>
            <tbody>
              <tr class="edge"><th scope="row">{t('position.opening')}</th>{#each positions as p (p.place)}<td class="end">{amount(p.opening, currency)}</td>{/each}</tr>
              {#each finance.movements as m (m)}
                <tr><th scope="row" class="inner">{t(`position.${m}`)}</th>{#each positions as p (p.place)}{@render figure(p, m)}{/each}</tr>
                {#if m === 'refunds' && positions.some(p => p.refundsIn)}
                  {#each ['refundsIn', 'refundsOut'] as const as side (side)}
                    <tr class="soft"><th scope="row" class="inner part">{t(`position.${side}`)}</th>{#each positions as p (p.place)}<td class="end">{amount(p[side]?.amount ?? '0', currency)}</td>{/each}</tr>
                  {/each}
                {/if}
              {/each}
              <tr class="edge"><th scope="row">{t('position.closing')}</th>{#each positions as p (p.place)}<td class="end">{amount(p.closing, currency)}</td>{/each}</tr>
              <tr><th scope="row" class="inner">{t('position.inFlight')}</th>{#each positions as p (p.place)}{@render figure(p, 'inFlight')}{/each}</tr>
              {#if positions.some(p => p.statementBalance)}
                <tr><th scope="row" class="inner">{t('position.statement')}</th>{#each positions as p (p.place)}<td class="end">{amount(p.statementBalance ?? '', currency)}</td>{/each}</tr>
                <tr><th scope="row" class="inner">{t('position.difference')}</th>{#each positions as p (p.place)}<td class="end" class:wait={some(p.difference)}>{amount(p.difference ?? '', currency)}</td>{/each}</tr>
              {/if}
            </tbody>
          </table></div>
        </section>
      {:else}<section class="card"><Empty title={t('day.quiet')} /></section>{/each}

      {#if opened}<DayItems day={d} {...opened} close={() => { opened = undefined; }} />{/if}

      {#if d.openItems?.length}
        <section class="card"><header><h2>{t('day.open')}</h2></header>
          <table class="open" aria-label={t('day.open')}><tbody>{#each d.openItems as x, i (i)}
            <tr><td class="wrap">{#if x.breakId}<a class="mono" href={to('/breaks/' + part(x.breakId))}>{x.reference}</a>{:else}<span class:mono={x.reference}>{x.reference || t('day.open.rest')}</span>{/if}
              <div class="soft small">{[place(x.place), x.date, x.reference && !x.breakId && t('day.open.timing')].filter(Boolean).join(' · ')}</div></td>
              <td class="end">{money(x.amount, x.currency)}</td></tr>
          {/each}</tbody></table>
        </section>
      {/if}

      {#if d.openWork}<SignedWork work={d.openWork} />{/if}

      {#if d.journal.length}
        <section class="card"><details><summary>{t('day.journal')} <span class="count">{d.journal.length}</span></summary>
          <div class="scroll"><table aria-label={t('day.journal')}>
            <thead><tr><th>{t('accounts.account')}</th><th>{t('day.memo')}</th><th class="end">{t('day.debit')}</th><th class="end">{t('day.credit')}</th></tr></thead>
            <tbody>{#each d.journal as l, i (i)}<tr><td class="mono">{l.ledgerAccount}</td><td>{l.adjusts ? t('day.memo.adjusts', { date: l.adjusts }) + ' ' : ''}{named('position', l.category ?? '', l.memo)}{l.grant ? ` (${l.grant})` : ''}</td><td class="end">{money(l.debit, l.currency)}</td><td class="end">{money(l.credit, l.currency)}</td></tr>{/each}</tbody>
          </table></div>
        </details></section>
      {/if}
    </div>
  {/snippet}
</Answer>

<style>
  .head { display: flex; justify-content: space-between; align-items: end; gap: 1rem; flex-wrap: wrap; }
  .head p { margin-top: .3rem; }
  h1 span { font-weight: 400; font-size: var(--l); letter-spacing: 0; }
  .notes { display: grid; gap: .25rem; padding: .7rem 1rem; border-radius: var(--round); background: var(--wait-back); }
  .notes li::first-letter { text-transform: uppercase; }
  .notes a { text-decoration: underline; }
  h2, tbody th { font-size: var(--m); color: var(--text); }
  .figure { min-height: 0; height: auto; padding: 0; border: 0; background: none; font: inherit; text-decoration: underline; }
  .open .end, .positions td { white-space: nowrap; }
  .positions :is(td, tbody th) { padding-block: .4rem; }
  .edge :is(th, td) { font-weight: 650; background: var(--sunk); }
  .positions .inner { padding-left: 1.75rem; font-weight: 400; }
  .positions .part { padding-left: 2.75rem; color: inherit; }
  .positions tr:last-child th[scope] { border-bottom: 0; }
  .n { margin-right: .6rem; }
  summary { padding: .7rem 1rem; cursor: pointer; font-weight: 650; }
  @media (max-width: 44rem) {
    .positions th { white-space: normal; }
    .positions :is(th, td), .positions .inner { padding-inline: .5rem; }
  }
</style>
