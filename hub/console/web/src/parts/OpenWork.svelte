<script lang="ts">
  // Everything that waits for an operator, with the age of the oldest item of each kind.
  import type { Cluster, Work } from '../api/types';
  import { clockNow } from '../clock.svelte';
  import { count, duration } from '../format';
  import type { Loaded } from '../load.svelte';
  import { to } from '../route.svelte';
  import { named, t } from '../texts/index.svelte';
  import Answer from './Answer.svelte';

  let { work, tenant, findings }: { work: Loaded<Work[]>; tenant: string; findings: Cluster['findings'] } = $props();

  const pages = $derived<Record<string, string>>({
    suspense: to('/suspense', { tenant }), doubts: to('/payments', { state: 'IN_DOUBT', anyTenant: tenant }), exceptions: to('/inbox'),
    breaks: to('/breaks', { tenant }), approvals: to('/actions', { state: 'WAITING' }), batches: to('/batches'), tasks: to('/tasks'),
    incidents: to('/incidents'), placesDown: to('/places'), railsPaused: to('/places'), floatsLow: to('/places'),
  });
  const broken = ['incidents', 'placesDown'];
  const oldestFirst = (a: Work, b: Work) => (a.oldestAt ?? Number.MAX_SAFE_INTEGER) - (b.oldestAt ?? Number.MAX_SAFE_INTEGER);
  const age = (at: number) => duration(Math.max(1, Math.round((clockNow() - at) / 1000)) * 1000);
</script>

<section class="card" aria-label={t('needs')}>
  {#each findings as f, i (i)}<p class="finding {f.level}"><strong>{f.what}</strong> {f.cure ?? ''} <a href={to('/cluster')}>{t('cluster')}</a></p>{/each}
  <Answer of={work} lines={2}>
    {#snippet children(all)}
      {@const open = all.filter(w => w.count || w.unknown).sort(oldestFirst)}
      {#if open.length}
        <h2>{t('needs')}</h2>
        <ul>
          {#each open as w (w.kind)}
            <li>
              <a href={pages[w.kind]}>
                <span class="n {broken.includes(w.kind) ? 'bad' : 'wait'}">{w.unknown ? '?' : count(w.count)}</span>
                <span>
                  {named('work', w.kind)}
                  <span class="soft small age">{#if w.unknown}{t('work.unknown')}{:else if w.oldestAt}{t('work.oldest', { time: age(w.oldestAt) })}{/if}</span>
                </span>
              </a>
            </li>
          {/each}
        </ul>
      {:else if work.problem}
        <p><strong>{t('needs')}</strong> <span class="soft">{t('work.unknown')}</span></p>
      {:else if !findings.length}
        <p class="calm"><svg viewBox="0 0 16 16" aria-hidden="true"><path d="m3 8.5 3.2 3.2L13 5" /></svg> <strong>{t('needs.none')}</strong></p>
      {/if}
    {/snippet}
  </Answer>
</section>

<style>
  section { padding: .9rem 1rem; }
  ul { display: grid; grid-template-columns: repeat(auto-fill, minmax(14rem, 1fr)); gap: .6rem; margin-top: .6rem; }
  li a { display: flex; align-items: center; gap: .8rem; height: 100%; padding: .5rem .9rem; border: 1px solid var(--line); border-radius: 6px; color: var(--text); }
  li a:hover { background: var(--sunk); text-decoration: none; }
  .n { font-size: var(--xl); font-weight: 650; line-height: 1.2; }
  .age { display: block; }
  .finding { padding: .5rem .75rem; margin-bottom: .6rem; border-radius: 6px; background: var(--wait-back); }
  .finding.bad { background: var(--bad-back); color: var(--text); }
  .calm { display: flex; gap: .5rem; align-items: center; }
  svg { width: 1.2rem; height: 1.2rem; fill: none; stroke: var(--good); stroke-width: 2; }
</style>
