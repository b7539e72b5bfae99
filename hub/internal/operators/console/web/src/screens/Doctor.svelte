<script lang="ts">
  import { diagnosis } from '../api/doctor';
  import { load } from '../load.svelte';
  import Answer from '../parts/Answer.svelte';
  import Empty from '../parts/Empty.svelte';
  import Expiries from '../parts/Expiries.svelte';
  import Said from '../parts/Said.svelte';
  import { t } from '../texts/index.svelte';

  const found = load(diagnosis, () => false, 60_000);
</script>

<h1 tabindex="-1">{t('doctor')}</h1>
<Answer of={found}>
  {#snippet children(d)}
    <div class="stack">
      <p class="soft">{t('doctor.node', { node: d.nodeId })}</p>
      <section class="card findings" aria-label={t('doctor')}>
        {#each d.findings as f, i (i)}
          <div class={['finding', { severe: f.level === 'error' }]}>
            <p class="soft small">{t(`doctor.${f.level}`)}, <code>{f.check}</code></p>
            <p class="wrap"><strong><Said text={f.problem} /></strong></p>
            <p class="wrap"><Said text={f.fix} /></p>
          </div>
        {:else}
          <Empty title={t('doctor.none')} />
        {/each}
      </section>
      {#if d.expiries}<Expiries list={d.expiries} />{/if}
      <p class="soft small">{t('payment.command')} <code>payhub doctor</code></p>
    </div>
  {/snippet}
</Answer>

<style>
  .findings { padding: .5rem 1rem; }
  .finding { padding: .4rem 0 .4rem .9rem; margin: .4rem 0; border-left: 4px solid var(--wait); }
  .severe { border-color: var(--bad); }
</style>
