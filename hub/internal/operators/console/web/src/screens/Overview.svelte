<script lang="ts">
  import { may } from '../api/access.svelte';
  import * as finance from '../api/finance';
  import * as payhub from '../api/payhub';
  import type { Overview } from '../api/types';
  import { clockNow } from '../clock.svelte';
  import { clock, count, duration, idOf } from '../format';
  import { load } from '../load.svelte';
  import Answer from '../parts/Answer.svelte';
  import Badge from '../parts/Badge.svelte';
  import Bars from '../parts/Bars.svelte';
  import Cash from '../parts/Cash.svelte';
  import TenantChoice from '../parts/TenantChoice.svelte';
  import Volumes from '../parts/Volumes.svelte';
  import { filter, route, to } from '../route.svelte';
  import type { Given } from '../screens';
  import { t } from '../texts/index.svelte';
  import WorkList from '../work/WorkList.svelte';

  let { work }: Given = $props();
  const periods = ['5m', '1h', '24h', '7d', '30d'] as const;
  const chosen = $derived(periods.find(p => p === route.query.get('period')));
  const tenant = $derived(route.query.get('tenant') ?? '');
  const tenants = load(finance.tenants);
  const found = load(readOverview, () => false, 5000);
  const period = $derived(chosen ?? found.data?.period ?? '24h');
  const cluster = load(async s => (may('GET /api/v1/cluster') ? payhub.cluster(s) : undefined), () => false, 10_000);

  /** The last minutes are counted from the payments on each request. */
  const fewPayments = 200;

  /** Without a choice, the period is the shortest one that has all payments of the last day. */
  async function readOverview(s: AbortSignal): Promise<Overview & { period: string }> {
    const read = async (period: string) => ({ ...await payhub.overview(period, tenant, s), period });
    if (chosen) return read(chosen);
    const ended = ({ volumes: { total } }: Overview) => total.committed + total.aborted;
    const day = await read('24h');
    if (!ended(day) || day.volumes.points.slice(0, -2).some(p => p.committed + p.aborted)) return day;
    const hour = await read('1h');
    if (ended(hour) < ended(day)) return day;
    if (ended(hour) > fewPayments || hour.volumes.points.slice(0, -2).some(p => p.committed + p.aborted)) return hour;
    const minutes = await read('5m').catch(() => hour); // Other tenants may have too many payments for it.
    return ended(minutes) >= ended(hour) ? minutes : hour;
  }

  const store = $derived(cluster.data?.exporters.find(e => e.exporterId === 'operations-store'));
  // The store itself knows only how late its last write was.
  const behind = (o: Overview) => Math.max(0, ...(store ?? o).partitions.map(p => p.lag));
  const findings = $derived(cluster.data?.findings.filter(f => f.level !== 'good') ?? []);
</script>

<header class="row">
  <h1 tabindex="-1">{t('overview')}</h1>
  {#if (tenants.data?.length ?? 0) > 1}<TenantChoice tenants={tenants.data} value={tenant} optional />{/if}
  <select aria-label={t('volumes.period')} value={period} onchange={e => filter({ period: e.currentTarget.value })}>
    {#each periods as p (p)}<option value={p}>{t(`volumes.${p}`)}</option>{/each}
  </select>
</header>
<WorkList counts={work.data} {tenant} {findings} />
<Cash {period} {tenant} />
<Answer of={found} lines={10}>
  {#snippet children(o)}
    <div class="stack">
      <Volumes volumes={o.volumes} />

      <div class={{ two: period !== '5m' }}>
        {#if period !== '5m'}<!-- The chart above then has shorter steps. -->
        <section class="card"><header><h2>{t('overview.rate')}</h2><span class="soft small">{t('overview.hour')}</span></header>
          <Bars bars={o.minutes.map(m => ({ time: clock(m.at).slice(0, 5), values: [m.started], title: count(m.started) }))} series={[{ name: t('overview.rate'), colour: 'var(--press)' }]}
            label={t('overview.rate.label', { n: count(o.minutes.reduce((n, m) => n + m.started, 0)), high: count(Math.max(0, ...o.minutes.map(m => m.started))) })} />
        </section>
        {/if}
        <section class="card"><header><h2>{t('overview.payments')}</h2><span class="soft small">{t('overview.payments.when')}</span></header>
          <table><tbody>
            {#each ['IN_DOUBT', 'RECEIVED', 'RESERVED', 'COMMITTED', 'ABORTED'] as const as s (s)}
              <tr><td><Badge kind="payment" value={s} /></td><td class="end"><a href={to('/payments', { state: s, anyTenant: tenant })} aria-label={t('overview.payments.open', { n: count(o.payments[s]), state: t(`payment.${s}`) })}>{count(o.payments[s])}</a></td></tr>
            {/each}
          </tbody></table>
        </section>
      </div>

      <dl class="card numbers">
        <div><dt>{t('overview.half')}</dt><dd>{o.latency.count ? duration(o.latency.p50) : '–'}</dd></div>
        <div><dt>{t('overview.slowest')}</dt><dd>{o.latency.count ? duration(o.latency.p99) : '–'}</dd></div>
        <div><dt>{t('overview.oldest')}</dt><dd>{#if o.oldestWaiting}<a href={to('/payments/' + encodeURIComponent(idOf(o.oldestWaiting)))}>{duration(Math.max(0, clockNow() - o.oldestWaiting.startedAt))}</a>{:else}–{/if}</dd></div>
        <div><dt>{t('overview.behind')}</dt><dd class={{ wait: behind(o) > 5000 }}>{duration(behind(o))}</dd></div>
      </dl>
    </div>
  {/snippet}
</Answer>

<style>
  h1 { margin-right: auto; }
  select { width: auto; }
  .two { display: grid; grid-template-columns: minmax(0, 3fr) minmax(0, 2fr); gap: 1rem; }
  td { padding-block: .42rem; font-weight: 600; }
  .numbers { display: grid; grid-template-columns: repeat(4, minmax(0, 1fr)); }
  .numbers div { padding: .8rem 1rem; }
  .numbers div + div { border-left: 1px solid var(--line); }
  dt { color: var(--soft); font-size: var(--s); }
  dd { font-size: var(--xl); font-weight: 600; }
  @media (max-width: 60rem) { .two { grid-template-columns: minmax(0, 1fr); } }
  @media (max-width: 44rem) {
    .numbers { grid-template-columns: 1fr 1fr; }
    .numbers div:nth-child(3) { border-left: 0; }
    .numbers div:nth-child(n + 3) { border-top: 1px solid var(--line); }
    h1 { flex-basis: 100%; }
  }
</style>
