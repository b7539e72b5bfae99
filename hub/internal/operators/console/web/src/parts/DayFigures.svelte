<script lang="ts">
  // What both signers of a day check: its positions, and what is open.
  import * as finance from '../api/finance';
  import { amount, count, money, place, some } from '../format';
  import { part, to } from '../route.svelte';
  import { t } from '../texts/index.svelte';
  import SignedWork from '../work/SignedWork.svelte';
  import DayItems from './DayItems.svelte';
  import Empty from './Empty.svelte';

  let { day: d }: { day: finance.DayFigures } = $props();
  const currencies = $derived([...new Set(d.positions.map(p => p.currency))]);
  let opened = $state.raw<{ position: finance.Position; line: string }>();
</script>

{#snippet figure(position: finance.Position, line: (typeof finance.movements)[number] | 'inFlight')}
  {const sum = $derived(position[line])}
  <td class={['end', { soft: !sum.count }]}>
    {#if sum.count || some(sum.amount)}<span class="soft small n">({count(sum.count)})</span><button type="button" class="figure" onclick={() => { opened = { position, line }; }}>{amount(sum.amount, position.currency)}</button>
    {:else}{amount(sum.amount, position.currency)}{/if}
  </td>
{/snippet}

{#each currencies as currency (currency)}
  {const positions = $derived(d.positions.filter(p => p.currency === currency))}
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
          <tr><th scope="row" class="inner">{t('position.difference')}</th>{#each positions as p (p.place)}<td class={['end', { wait: some(p.difference) }]}>{amount(p.difference ?? '', currency)}</td>{/each}</tr>
        {/if}
      </tbody>
    </table></div>
  </section>
{:else}<section class="card"><Empty title={t('day.quiet')} /></section>{/each}

{#if opened}<DayItems day={d} {...opened} close={() => { opened = undefined; }} />{/if}

{#if d.openItems?.length}
  <section class="card"><header><h2>{t('day.open')}</h2></header>
    <table class="open" aria-label={t('day.open')}><tbody>{#each d.openItems as x, i (i)}
      <tr><td class="wrap">{#if x.breakId}<a class="mono" href={to('/breaks/' + part(x.breakId))}>{x.reference}</a>{:else}<span class={{ mono: x.reference }}>{x.reference || t('day.open.rest')}</span>{/if}
        <div class="soft small">{[place(x.place), x.date, x.reference && !x.breakId && t('day.open.timing')].filter(Boolean).join(' · ')}</div></td>
        <td class="end">{money(x.amount, x.currency)}</td></tr>
    {/each}</tbody></table>
  </section>
{/if}

{#if d.openWork}<SignedWork work={d.openWork} />{/if}

<style>
  h2, tbody th { font-size: var(--m); color: var(--text); }
  .figure { min-height: 0; height: auto; padding: 0; border: 0; background: none; font: inherit; text-decoration: underline; }
  .open .end, .positions td { white-space: nowrap; }
  .positions :is(td, tbody th) { padding-block: .4rem; }
  .edge :is(th, td) { font-weight: 650; background: var(--sunk); }
  .positions .inner { padding-left: 1.75rem; font-weight: 400; }
  .positions .part { padding-left: 2.75rem; color: inherit; }
  .positions tr:last-child th[scope] { border-bottom: 0; }
  .n { margin-right: .6rem; }
  @media (max-width: 44rem) {
    .positions th { white-space: normal; }
    .positions :is(th, td), .positions .inner { padding-inline: .5rem; }
  }
</style>
