<script lang="ts">
  // Paid and unpaid payments over a period, and their totals per currency.
  import type { Volume, Volumes } from '../api/types';
  import { amount, count, duration, stepTime } from '../format';
  import { language, t } from '../texts/index.svelte';
  import Bars from './Bars.svelte';

  let { volumes }: { volumes: Volumes } = $props();
  const { total, points, step } = $derived(volumes);

  const rate = (v: Volume) => v.successRate?.toLocaleString(language(), { style: 'percent', maximumFractionDigits: 2 }) ?? '–';
  const summary = (v: Volume) => t('volumes.chart', { paid: count(v.committed), unpaid: count(v.aborted) });
</script>

<section class="card">
  <header><h2>{t('volumes')}</h2><span class="soft small">{t('volumes.step', { time: duration(step) })}</span></header>
  <div class="two">
    <Bars bars={points.map(p => ({ time: stepTime(p.at, step), values: [p.committed, p.aborted], title: summary(p) }))} label={summary(total)}
      series={[{ name: t('payment.COMMITTED'), colour: 'var(--good)' }, { name: t('payment.ABORTED'), colour: 'var(--edge)' }]} />
    <div>
      <p class="rate"><span class="soft small">{t('volumes.rate')}</span> <strong>{rate(total)}</strong></p>
      <div class="scroll"><table aria-label={t('volumes')}>
        <thead><tr><th>{t('volumes.currency')}</th><th class="end good">{t('payment.COMMITTED')}</th><th class="end">{t('payment.ABORTED')}</th></tr></thead>
        <tbody>
          {#each total.currencies as c (c.currency)}
            <tr><td>{c.currency}</td>{#each [c.committed, c.aborted] as sum, i (i)}<td class="end">{amount(sum.amount, c.currency)} <span class="soft small">({count(sum.count)})</span></td>{/each}</tr>
          {/each}
        </tbody>
      </table></div>
    </div>
  </div>
</section>

<style>
  .two { display: grid; grid-template-columns: minmax(0, 3fr) minmax(0, 2fr); }
  .rate { padding: .8rem 1rem .4rem; }
  .rate strong { font-size: var(--xl); }
  @media (max-width: 60rem) { .two { grid-template-columns: minmax(0, 1fr); } }
</style>
