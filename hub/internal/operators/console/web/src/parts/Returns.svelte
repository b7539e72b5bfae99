<script lang="ts">
  // What a payment's rail has undone.
  import type { Return } from '../api/types';
  import { money } from '../format';
  import { part, to } from '../route.svelte';
  import { t } from '../texts/index.svelte';
  import Badge from './Badge.svelte';
  import Technical from './Technical.svelte';

  let { returns }: { returns: Return[] } = $props();
</script>

<section class="card">
  <header><h2>{t('returns')}</h2></header>
  <table class="folds" aria-label={t('returns')}>
    <thead>
      <tr>
        <th>{t('payment.state')}</th><th class="end">{t('payment.amount')}</th><th>{t('payment.receipt')}</th>
        <th>{t('payment')}</th><th>{t('payment.reason')}</th>
      </tr>
    </thead>
    <tbody>
      {#each returns as r, i (i)}
        <tr>
          <td><Badge kind="return" value={r.state} /></td>
          <td class="end">{r.amount ? money(r.amount.amount, r.amount.currency) : '–'}</td>
          <td class="mono wrap">{r.returnId ?? ''}</td>
          <td class="wide">{#if r.transactionId}<a href={to('/payments/' + part(r.transactionId))}>{t('payment.show')}</a>{/if}</td>
          <td class="soft small wide wrap">{r.reason ?? ''}{#if r.problem}<div class="bad">{t('exception.rail.return')}</div><Technical texts={[r.problem]} />{/if}</td>
        </tr>
      {/each}
    </tbody>
  </table>
</section>
