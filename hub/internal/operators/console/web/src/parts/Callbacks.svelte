<script lang="ts">
  import type { PaymentRecord } from '../api/types';
  import { to } from '../route.svelte';
  import { t } from '../texts/index.svelte';
  import Badge from './Badge.svelte';
  import Said from './Said.svelte';
  import Time from './Time.svelte';

  let { record }: { record: PaymentRecord } = $props();
</script>

<section class="card" aria-label={t('callbacks')}>
  <header><h2>{t('callbacks')}</h2></header>
  {#each record.callbacks as c (c.processInstanceKey)}
    <div>
      <p class="row"><Badge kind="callback" value={c.state} /><code class="wrap">{c.url}</code><a class="small" href={to('/instances/' + c.processInstanceKey)}>{t('flow')}</a></p>
      <ol class="small">{#each c.attempts as a, i (i)}<li><span class="soft"><Time at={a.at} absolute /></span> <span class={['wrap', { bad: !a.delivered }]}>{#if a.delivered}{t('callback.DELIVERED')}{:else}<Said text={a.error} />{/if}</span></li>{/each}</ol>
    </div>
  {/each}
</section>

<style>
  div { padding: .9rem 1rem; }
  div + div { border-top: 1px solid var(--line); }
  li { display: flex; gap: .75rem; margin-top: .3rem; }
</style>
