<script lang="ts">
  // The work that was open when a day's signature was requested.
  import type { Schemas } from '../api/types';
  import { count } from '../format';
  import { part, to } from '../route.svelte';
  import { named, t } from '../texts/index.svelte';

  let { work }: { work: Schemas['SignedWork'] } = $props();
</script>

<section class="card"><details>
  <summary>{t('work.signed')} <span class="count">{count(work.count)}{work.unreadable?.length ? '+' : ''}</span></summary>
  <ul>
    {#if work.unreadable?.length}<li class="wait">{t('work.unreadable', { kinds: work.unreadable.map(kind => named('work', kind)).join(', ') })}</li>{/if}
    {#each work.items as { id, transactionId } (id)}
      {const [kind, ...name] = $derived(id.split(':'))}
      <li class="wrap">{named('work', kind)}
        {#if transactionId}<a class="mono" href={to('/payments/' + part(transactionId))}>{transactionId}</a>{:else}<span class="mono soft">{name.join(':')}</span>{/if}
      </li>
    {/each}
    {#if work.count > work.items.length}<li class="soft">{t('work.signed.more', { n: count(work.count - work.items.length) })}</li>{/if}
  </ul>
</details></section>

<style>
  summary { padding: .7rem 1rem; cursor: pointer; font-weight: 650; }
  li { padding: .4rem 1rem; border-top: 1px solid var(--line); }
</style>
