<script lang="ts">
  import type { PaymentRecord } from '../api/types';
  import { amount } from '../format';
  import { reasonOf } from '../reasons';
  import { feeReturnedBy } from '../refunds';
  import { part, to } from '../route.svelte';
  import { t } from '../texts/index.svelte';
  import Badge from './Badge.svelte';
  import Time from './Time.svelte';

  let { record, currency }: { record: PaymentRecord; currency: string } = $props();
</script>

<section class="card">
  <header><h2>{t('refunds')}</h2>{#if record.refundable}<span class="soft small">{t('refunds.left', { amount: `${amount(record.refundable, currency)} ${currency}` })}</span>{/if}</header>
  <table class="folds" aria-label={t('refunds')}>
    <thead><tr><th>{t('payment.state')}</th><th class="end">{t('payment.amount')}</th><th>{t('payment.receipt')}</th><th>{t('payment.reason')}</th><th class="end">{t('payment.started')}</th></tr></thead>
    <tbody>{#each record.refunds as r (r.transactionId)}
      {const fee = $derived(feeReturnedBy([r]))}
      <tr>
        <td><Badge kind="payment" value={r.summary?.undone ?? r.state} /></td>
        <td class="end">{amount(r.amount, currency)} <span class="soft">{currency}</span>{#if fee}<div class="soft small">{t('refunds.fee.short', { fee })}</div>{/if}</td>
        <td class="wide"><a class="wrap" href={to('/payments/' + part(r.transactionId))}>{r.summary?.receipt || t('act.refund.show')}</a></td>
        <td class="soft small wide wrap">{reasonOf(r.summary?.reasonCode, r.summary?.failure)}</td>
        <td class="end soft push"><Time at={r.startedAt} absolute /></td>
      </tr>
    {/each}</tbody>
  </table>
</section>
