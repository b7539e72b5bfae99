<script lang="ts">
  // Payments as rows, the same wherever they are listed.
  import type { Transfer } from '../api/types';
  import { amount, hasFee, idOf, party, shownState, zone } from '../format';
  import { rows } from '../rows';
  import { part, to } from '../route.svelte';
  import { t } from '../texts/index.svelte';
  import Badge from './Badge.svelte';
  import Time from './Time.svelte';

  let { transfers, label }: { transfers: Transfer[]; label: string } = $props();
</script>

<table class="folds" {@attach rows} aria-label={label}>
  <thead><tr><th>{t('payment.state')}</th><th class="end">{t('payment.amount')}</th><th>{t('payment.payer')}</th><th>{t('payment.payee')}</th><th>{t('payment.id')}</th><th class="end">{t('payment.started')} ({zone(new Date())})</th></tr></thead>
  <tbody>
    {#each transfers as x (x.processInstanceKey)}
      <tr class="leads">
        <td><Badge kind={x.request ? 'request' : 'payment'} value={shownState(x)} />{#if x.hasIncident}{' '}<Badge kind="instance" value="INCIDENT" />{/if}</td>
        <td class="end money"><a data-lead href={to('/payments/' + part(idOf(x)))} aria-label={t('payment.open', { amount: amount(x.amount, x.currency), currency: x.currency, payer: party(x.payer), payee: party(x.payee) })}>{amount(x.amount, x.currency)} <span class="soft">{x.currency}</span></a>{#if hasFee(x, 'payer')}<span class="soft small fee">{t('payment.fee.plus', { fee: amount(x.details!.payer.fee!, x.details!.payer.feeCurrency) })}</span>{/if}</td>
        <td class="who"><span class="cut">{party(x.payer)}</span><span class="soft small cut">{x.tenantId || x.details?.payer.dfspId}</span></td>
        <td class="who"><span class="cut">{party(x.payee)}</span><span class="soft small cut">{x.payeeTenantId || x.details?.payee.dfspId}</span></td>
        <td class="soft why wide"><div class="mono wrap">{x.transactionId}</div><span title={x.late?.reason ?? x.reason}>{x.late?.reason ?? x.reason ?? ''}</span></td>
        <td class="end soft push"><Time at={x.startedAt} absolute /></td>
      </tr>
    {/each}
  </tbody>
</table>

<style>
  .money { font-weight: 600; white-space: nowrap; }
  .money a { color: var(--text); }
  .money span { font-weight: 400; }
  .fee { display: block; }
  .who { max-width: 13rem; }
  .money, th:nth-child(2) { padding-right: 2rem; }
  .who span { display: block; }
  .why { width: 36%; font-size: var(--s); }
  .why div { color: var(--text); font-size: var(--s); }
  .why span { display: -webkit-box; -webkit-line-clamp: 2; line-clamp: 2; -webkit-box-orient: vertical; overflow: hidden; overflow-wrap: anywhere; }
  @media (max-width: 44rem) {
    .money { padding-right: 0; }
    .who { max-width: 100%; overflow: hidden; }
    .who span { display: inline; }
    .who .small::before { content: ' '; }
    .who + .who::before { content: '→ ' / ''; color: var(--soft); }
    .why { width: auto; }
    .why span:empty { display: none; }
  }
</style>
