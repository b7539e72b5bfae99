<script lang="ts">
  import * as payhub from '../api/payhub';
  import { count, duration } from '../format';
  import { load } from '../load.svelte';
  import Answer from '../parts/Answer.svelte';
  import Empty from '../parts/Empty.svelte';
  import Said from '../parts/Said.svelte';
  import { to } from '../route.svelte';
  import { t } from '../texts/index.svelte';

  const overview = load(s => payhub.overview('1h', '', s), () => false, 10_000);
  const cluster = load(payhub.cluster, () => false, 5000);
</script>

<h1 tabindex="-1">{t('cluster')}</h1>
<Answer of={cluster}>
  {#snippet children(c)}
    {const lists = $derived(c.exporters.find(e => e.exporterId === 'operations-store'))}
    {const partitions = $derived(Array.from({ length: c.partitionsCount }, (_, i) => i + 1))}
    <div class="stack">
      <p class="soft">{t('cluster.release', { version: c.version })}</p>
      <p><a class="button" href={to('/doctor')}>{t('doctor')}</a></p>
      <section class="card health" aria-label={t('cluster.health')}>
        {#each c.findings as f, i (i)}<p class={f.level}><strong><Said lead={`said.${f.level}`} text={f.what} /></strong>{#if f.cure}{' '}<span><Said text={f.cure} /></span>{/if}</p>{/each}
      </section>
      <section class="card"><header><h2>{t('cluster.nodes')}</h2><span class="soft small">{t('cluster.shape', { nodes: c.clusterSize, partitions: c.partitionsCount, copies: c.replicationFactor })}</span></header>
        <div class="scroll"><table>
          <thead><tr><th>{t('cluster.node')}</th><th>{t('cluster.address')}</th><th>{t('cluster.version')}</th>{#each partitions as p (p)}<th>{t('cluster.partition')} {p}</th>{/each}</tr></thead>
          <tbody>{#each c.nodes as n (n.nodeId)}
            <tr><td>{n.nodeId}</td><td class="mono">{n.address}</td><td>{n.version}</td>
              {#each partitions as p (p)}{const here = $derived(n.partitions.find(x => x.partitionId === p))}<td class={{ bad: here && !here.healthy }}>{#if here}{#if here.role === 'leader'}<strong>{t('cluster.leader')}</strong>{:else}{t(`cluster.${here.role}`)}{/if}{here.healthy ? '' : ', ' + t('cluster.unhealthy')}{:else}<span class="soft">–</span>{/if}</td>{/each}
            </tr>
          {/each}</tbody>
        </table></div>
      </section>
      <section class="card"><header><h2>{t('cluster.exporters')}</h2></header>
        {#if c.exporters.length}
          <div class="scroll"><table>
            <thead><tr><th>{t('cluster.exporter')}</th>{#each partitions as p (p)}<th class="end">{t('cluster.behind', { n: p })}</th>{/each}</tr></thead>
            <tbody>{#each c.exporters as e, i (i)}<tr><td>{e.exporterId}</td>{#each partitions as p (p)}{const at = $derived(e.partitions.find(x => x.partitionId === p))}<td class={['end', { wait: at && (at.failure || at.lag > 60_000) }]} title={at?.failure}>{at ? duration(at.lag) : '–'}</td>{/each}</tr>{/each}</tbody>
          </table></div>
        {:else}<Empty title={t('cluster.exporters.none')}>{t('cluster.exporters.none.more')}</Empty>{/if}
      </section>
      {#if overview.data?.partitions.length}
        <section class="card"><header><h2>{t('cluster.store')}</h2><span class="soft small">{t('cluster.store.about')}</span></header>
          <table><thead><tr><th>{t('cluster.partition')}</th><th class="end">{t('cluster.position')}</th><th class="end">{t('overview.behind')}</th></tr></thead>
            <tbody>{#each overview.data.partitions as p (p.partition)}{const lag = $derived(lists?.partitions.find(x => x.partitionId === p.partition)?.lag ?? p.lag)}<tr><td>{p.partition}</td><td class="end">{count(p.position)}</td><td class={['end', { wait: lag > 5000 }]}>{duration(lag)}</td></tr>{/each}</tbody></table>
        </section>
      {/if}
      <p class="soft small">{t('payment.command')} <code>payhub topology</code>, <code>payhub cluster status</code></p>
    </div>
  {/snippet}
</Answer>

<style>
  .health { padding: .5rem 1rem; }
  .health p { padding: .4rem 0 .4rem .9rem; margin: .4rem 0; border-left: 4px solid var(--good); color: var(--text); }
  .health .wait { border-color: var(--wait); }
  .health .bad { border-color: var(--bad); }
</style>
