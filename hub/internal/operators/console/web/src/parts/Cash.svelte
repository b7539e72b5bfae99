<script lang="ts">
  // Money in, money out and the rails' floats, for each currency. Every figure is the server's text; only the bars' sizes are numbers.
  import * as payhub from '../api/payhub';
  import { placeName, type Rail, rails } from '../api/rails';
  import type { MoneyFlow } from '../api/types';
  import { amount, duration, largest, money, share, some, stepTime } from '../format';
  import { load } from '../load.svelte';
  import { t } from '../texts/index.svelte';
  import Answer from './Answer.svelte';
  import Bars from './Bars.svelte';
  import Time from './Time.svelte';
  import Trouble from './Trouble.svelte';

  let { period, tenant }: { period: string; tenant: string } = $props();
  const flow = load(s => payhub.money(period, tenant, s), () => false, 10_000);
  const allRails = load(rails, () => false, 10_000);
  const own = $derived(allRails.data?.items.filter(r => !tenant || r.tenantId === tenant) ?? []);
  const silent = $derived(own.filter(r => !r.balance));
  const floatsIn = (currency: string) => own.filter(r => r.balance?.available.currency === currency);
  const currenciesOf = (f: MoneyFlow) =>
    [...new Set([...f.currencies.map(c => c.currency), ...own.flatMap(r => r.balance?.available.currency ?? [])])].sort();
  const nameOf = (r: Rail) => placeName({ tenantId: r.tenantId, rail: r.id });

  const sides = [['in', 'var(--good)'], ['out', 'var(--press)']] as const;
  const height = 1000;
  function barsOf(f: MoneyFlow, steps: string[], top: string, currency: string) {
    return steps.map((sum, i) => ({
      time: stepTime(f.from + i * f.step, f.step),
      values: sum ? [share(sum, top, height), 0] : [0, height],
      title: money(sum, currency) || t('cash.unknown'),
    }));
  }
</script>

{#snippet unknownFloats()}
  {#each silent as r (nameOf(r))}
    <li><p><span class="wrap">{nameOf(r)}</span> <strong class="soft">{t('cash.unknown')}</strong></p><p class="soft small">{t('cash.float.unknown')}</p></li>
  {/each}
{/snippet}

{#if allRails.problem && allRails.problem.kind !== 'lost'}<Trouble problem={allRails.problem} again={allRails.again} />{/if}
<Answer of={flow}>
  {#snippet children(f)}
    <div class="stack">
      {#each currenciesOf(f) as currency (currency)}
        {const sums = $derived(f.currencies.find(c => c.currency === currency))}
        {const top = $derived(largest([...sums?.in.steps ?? [], ...sums?.out.steps ?? []]))}
        {const first = $derived(sums?.in.steps.findIndex((sum, i) => !sum || some(sum) || some(sums.out.steps[i])))}
        {const floats = $derived(floatsIn(currency))}
        {const topFloat = $derived(largest(floats.map(r => r.balance!.available.amount)))}
        <section class="card" aria-label={t('cash', { currency })}>
          <header><h2>{t('cash', { currency })}</h2><span class="soft small">{t('cash.step', { time: duration(f.step) })}</span></header>
          <div class="three">
            {#each sides as [side, colour] (side)}
              {const total = $derived(f.unknownSteps.length ? t('cash.unknown') : money(sums?.[side].total ?? '0', currency))}
              <div role="group" aria-label={t(`cash.${side}`)}>
                <h3>{t(`cash.${side}`)}</h3>
                <p class="total wrap">{total}</p>
                {#if sums}
                  <Bars {first} bars={barsOf(f, sums[side].steps, top, currency)} label="{t(`cash.${side}`)}: {total}" scale={{ top: height, text: amount(top, currency) }}
                    series={[{ name: '', colour }, { name: '', colour: 'var(--sunk)' }]} />
                {/if}
              </div>
            {/each}
            <div role="group" aria-label={t('rail.float')}>
              <h3>{t('rail.float')}</h3>
              <ul>
                {#each floats as r (nameOf(r))}
                  {const { available, low, at } = $derived(r.balance!)}
                  <li>
                    <p><span class="wrap">{nameOf(r)}</span> <strong class={{ bad: low }}>{money(available.amount, currency)}</strong></p>
                    <div class="bar"><i class={{ low }} style:width="{share(available.amount, topFloat, 100)}%"></i></div>
                    <p class="soft small"><Time {at} />{#if low}<span class="bad">{t('rail.low')}</span>{/if}</p>
                  </li>
                {/each}
                {@render unknownFloats()}
                {#if allRails.data && !floats.length && !silent.length}<li class="soft">{t('cash.float.none')}</li>{/if}
              </ul>
            </div>
          </div>
          {#if f.unknownSteps.length}<p class="soft small note">{t('cash.gaps')}</p>{/if}
        </section>
      {:else}
        <section class="card">
          <p class="soft note">{f.unknownSteps.length ? `${t('cash.in')}, ${t('cash.out')}: ${t('cash.unknown')}` : t('cash.none')}</p>
          {#if silent.length}<h3>{t('rail.float')}</h3><ul>{@render unknownFloats()}</ul>{/if}
        </section>
      {/each}
    </div>
  {/snippet}
</Answer>

<style>
  .three { display: grid; grid-template-columns: repeat(3, minmax(0, 1fr)); }
  .three > div + div { border-left: 1px solid var(--line); }
  h3 { padding: .8rem 1rem 0; }
  .total { padding: 0 1rem; font-size: var(--xl); font-weight: 600; }
  .total:last-child { padding-bottom: .8rem; }
  ul { display: grid; gap: .7rem; padding: .4rem 1rem 1rem; }
  li p { display: flex; justify-content: space-between; gap: .75rem; }
  strong { font-weight: 600; white-space: nowrap; }
  .bar { height: .6rem; margin-block: .2rem; border-radius: 2px; background: var(--sunk); }
  i { display: block; height: 100%; border-radius: 2px; background: var(--edge); }
  i.low { background: var(--bad); }
  .note { padding: .8rem 1rem; }
  @media (max-width: 60rem) {
    .three { grid-template-columns: minmax(0, 1fr); }
    .three > div + div { border-left: 0; border-top: 1px solid var(--line); }
  }
</style>
