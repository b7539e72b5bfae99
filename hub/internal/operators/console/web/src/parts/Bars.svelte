<script lang="ts">
  // A stacked bar chart with a count axis and a time axis. The last bar is the current one.
  import { count } from '../format';
  import { t } from '../texts/index.svelte';

  let { bars: all, series, label, scale, first }: {
    bars: { time: string; values: number[]; title: string }[];
    series: { name: string; colour: string }[];
    label: string;
    /** The value and the label of the top of the axis, for values that are no counts. */
    scale?: { top: number; text: string };
    /** The index of the first bar with data, for charts that share their time axis. */
    first?: number;
  } = $props();
  const sum = (values: number[]) => values.reduce((a, b) => a + b, 0);
  const fewestBars = 4;
  // The range fits the data: the empty bars before the first value are left out.
  const bars = $derived(all.slice(Math.max(0, Math.min(first ?? all.findIndex(b => sum(b.values)), all.length - fewestBars))));
  const top = $derived(scale?.top ?? 2 * Math.ceil(Math.max(1, ...bars.map(b => sum(b.values))) / 2));
  const width = $derived(bars.length * 10);
</script>

<figure>
  <div class="y soft small" aria-hidden="true"><span>{scale?.text ?? count(top)}</span>{#if !scale}<span>{count(top / 2)}</span>{/if}<span>0</span></div>
  <svg viewBox="0 0 {width} {top}" preserveAspectRatio="none" role="img" aria-label={label}>
    <path d="M0 0h{width}M0 {top / 2}h{width}" />
    {#each bars as bar, i (i)}
      <g>
        <title>{bar.time}: {bar.title}</title>
        {#each bar.values as value, k (k)}<rect fill={series[k].colour} x={i * 10 + 1} y={top - sum(bar.values.slice(0, k + 1))} width="8" height={value} />{/each}
      </g>
    {/each}
  </svg>
  <div class="x soft small" aria-hidden="true"><span>{bars[0]?.time}</span><span>{bars[bars.length >> 1]?.time}</span><span>{t('time.now')}</span></div>
  {#if series.length > 1 && !scale}<figcaption class="row soft small">{#each series as s (s.name)}<span><i style:background={s.colour}></i>{s.name}</span>{/each}</figcaption>{/if}
</figure>

<style>
  figure { display: grid; grid-template-columns: auto minmax(0, 1fr); column-gap: .5rem; padding: 1rem; align-content: start; }
  .y { display: flex; flex-direction: column; justify-content: space-between; text-align: end; margin-block: -.6em; }
  svg { width: 100%; height: 8.4rem; border: solid var(--edge); border-width: 0 0 1px 1px; }
  path { stroke: var(--line); vector-effect: non-scaling-stroke; }
  .x { grid-column: 2; display: flex; justify-content: space-between; padding-top: .35rem; }
  figcaption { grid-column: 2; justify-content: center; gap: 1rem; }
  i { display: inline-block; width: .6rem; height: .6rem; margin-right: .3rem; border-radius: 2px; }
</style>
