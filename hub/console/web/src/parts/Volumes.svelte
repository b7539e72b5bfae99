<script lang="ts">
  // Paid and unpaid payments over a period, and their totals per currency.
  import * as payhub from '../api/payhub';
  import type { Volume } from '../api/types';
  import { amount, count } from '../format';
  import { load } from '../load.svelte';
  import { filter, route } from '../route.svelte';
  import { language, t } from '../texts/index.svelte';
  import Answer from './Answer.svelte';

  const periods = ['1h', '24h', '7d', '30d'] as const;
  const period = $derived(periods.find(p => p === route.query.get('period')) ?? '24h');
  const volumes = load(s => payhub.volumes(period, s), () => false, 10_000);

  const rate = (v: Volume) => v.successRate?.toLocaleString(language(), { style: 'percent', maximumFractionDigits: 2 }) ?? '–';
  const when = (v: Volume, step: number) =>
    new Date(v.at).toLocaleString(language(), step > 3_600_000 ? { month: 'short', day: 'numeric' } : { hour: '2-digit', minute: '2-digit', hour12: false });
</script>

<section class="card">
  <header>
    <h2>{t('volumes')}</h2>
    <select aria-label={t('volumes.period')} value={period} onchange={e => filter({ period: e.currentTarget.value })}>
      {#each periods as p (p)}<option value={p}>{t(`volumes.${p}`)}</option>{/each}
    </select>
  </header>
  <Answer of={volumes}>
    {#snippet children({ total, points, step })}
      {@const top = 2 * Math.ceil(Math.max(1, ...points.map(p => p.committed + p.aborted)) / 2)}
      <div class="two">
        <figure>
          <div class="y soft small" aria-hidden="true"><span>{count(top)}</span><span>{count(top / 2)}</span><span>0</span></div>
          <svg viewBox="0 0 {points.length * 10} {top}" preserveAspectRatio="none" role="img" aria-label={t('volumes.chart', { paid: count(total.committed), unpaid: count(total.aborted) })}>
            <path d="M0 0h{points.length * 10}M0 {top / 2}h{points.length * 10}" />
            {#each points as p, i (p.at)}
              <g>
                <title>{when(p, step)}: {t('volumes.chart', { paid: count(p.committed), unpaid: count(p.aborted) })}</title>
                <rect class="paid" x={i * 10 + 1} y={top - p.committed} width="8" height={p.committed} />
                <rect x={i * 10 + 1} y={top - p.committed - p.aborted} width="8" height={p.aborted} />
              </g>
            {/each}
          </svg>
          <figcaption class="soft small"><span>{when(points[0], step)}</span><span>{when(points[points.length >> 1], step)}</span><span>{t('time.now')}</span></figcaption>
        </figure>
        <div>
          <p class="rate"><span class="soft small">{t('volumes.rate')}</span> <strong>{rate(total)}</strong></p>
          <div class="scroll"><table aria-label={t('volumes')}>
            <thead><tr><th>{t('volumes.currency')}</th><th class="end good">{t('payment.COMMITTED')}</th><th class="end">{t('payment.ABORTED')}</th></tr></thead>
            <tbody>
              {#each total.currencies as c (c.currency)}
                <tr><td>{c.currency}</td>{#each [c.committed, c.aborted] as sum, i (i)}<td class="end">{amount(sum.amount)} <span class="soft small">({count(sum.count)})</span></td>{/each}</tr>
              {/each}
            </tbody>
          </table></div>
        </div>
      </div>
    {/snippet}
  </Answer>
</section>

<style>
  select { max-width: 11rem; }
  .two { display: grid; grid-template-columns: minmax(0, 3fr) minmax(0, 2fr); }
  figure { display: grid; grid-template-columns: auto minmax(0, 1fr); column-gap: .5rem; padding: 1rem; align-content: start; }
  .y { display: flex; flex-direction: column; justify-content: space-between; text-align: end; margin-block: -.6em; }
  svg { width: 100%; height: 8.4rem; border: solid var(--edge); border-width: 0 0 1px 1px; }
  path { stroke: var(--line); vector-effect: non-scaling-stroke; }
  rect { fill: var(--edge); }
  .paid { fill: var(--good); }
  figcaption { grid-column: 2; display: flex; justify-content: space-between; padding-top: .35rem; }
  .rate { padding: .8rem 1rem .4rem; }
  .rate strong { font-size: var(--xl); }
  @media (max-width: 60rem) { .two { grid-template-columns: minmax(0, 1fr); } }
</style>
