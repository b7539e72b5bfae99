<script lang="ts">
  // What has become of a payment's money in one suspense account.
  import type { Amount, Suspense } from '../api/types';
  import { money, some } from '../format';
  import { part, to } from '../route.svelte';
  import { t } from '../texts/index.svelte';
  import StateOf from './StateOf.svelte';

  let { held }: { held: Suspense } = $props();
  const sum = (a: Amount) => money(a.amount, a.currency);
</script>

<section class="card">
  <header><h2>{t('suspense')}</h2></header>
  {#if some(held.remaining.amount)}
    <p>{t('suspense.remaining', { remaining: sum(held.remaining), amount: sum(held.amount), account: held.account })}</p>
  {/if}
  {#each held.exits as exit (exit.transactionId)}
    <p class="row">
      <StateOf id={exit.transactionId} state={exit.state} />
      <a href={to('/payments/' + part(exit.transactionId))}>
        {t(exit.account ? 'suspense.to' : 'suspense.back', { amount: sum(exit.amount), account: exit.account ?? '' })}
      </a>
    </p>
  {/each}
</section>

<style>
  p { margin: .75rem 1rem; overflow-wrap: anywhere; }
</style>
