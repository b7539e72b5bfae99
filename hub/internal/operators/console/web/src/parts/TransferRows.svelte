<script lang="ts">
  // Payments as rows, the same wherever they are listed.
  import type { Transfer } from '../api/types';
  import { amount, hasFee, idOf, nameOf, party, shownState, zone } from '../format';
  import { reasonOf } from '../reasons';
  import { rows } from '../rows';
  import { part, to } from '../route.svelte';
  import { named, t } from '../texts/index.svelte';
  import Badge from './Badge.svelte';
  import Time from './Time.svelte';

  let { transfers, label }: { transfers: Transfer[]; label: string } = $props();

  /** A clerk knows money that comes in by its payer, and any other by its payee. */
  const ledByPayer = (x: Transfer) =>
    ['incoming', 'collection', 'request'].includes(x.details?.summary?.kind ?? '') || !!x.details?.legs?.find(l => l.id === 'payer')?.rail;
  const institutions = (x: Transfer) =>
    [...new Set([x.tenantId || x.details?.payer.dfspId, x.payeeTenantId || x.details?.payee.dfspId].filter(Boolean))].join(' → ');
</script>

<table class="folds" {@attach rows} aria-label={label}>
  <thead>
    <tr>
      <th>{t('payment.name')}</th><th>{t('payment.receipt')}</th><th>{t('payment.kind')}</th><th class="end money">{t('payment.amount')}</th>
      <th>{t('payment.state')}</th><th class="end">{t('payment.started')} ({zone(new Date())})</th>
    </tr>
  </thead>
  <tbody>
    {#each transfers as x (x.processInstanceKey)}
      {const summary = $derived(x.details?.summary)}
      {const [payer, payee] = $derived([nameOf(x, 'payer'), nameOf(x, 'payee')])}
      {const [name, number, other] = $derived(ledByPayer(x) ? [payer, party(x.payer), payee] : [payee, party(x.payee), payer])}
      {const sum = $derived(amount(x.amount, x.currency))}
      <tr class="leads">
        <td class="who">
          <span class="cut">
            <a data-lead href={to('/payments/' + part(idOf(x)), summary?.kind === 'refund' && x.request ? { request: 'true' } : {})} aria-label={t('payment.open', { amount: sum, currency: x.currency, payer, payee })}>{name || '–'}</a>
            {#if name !== number}<span class="soft small">{number}</span>{/if}
          </span>
          {#if other}<span class="soft small cut">{t(ledByPayer(x) ? 'payment.to' : 'payment.from', { name: other })}</span>{/if}
        </td>
        <td class="receipt">
          {#if summary?.receipt}<span class="mono cut" title={summary.receipt}>{summary.receipt}</span>{/if}
          {#if x.clientRefId}<span class="soft small cut" title={t('payment.reference')}>{x.clientRefId}</span>{/if}
        </td>
        <td class="kind"><span>{named('kind', summary?.kind ?? '')}</span><span class="soft small cut">{institutions(x)}</span></td>
        <td class="end money">
          <strong>{sum}</strong> <span class="soft">{x.currency}</span>
          {#if hasFee(x, 'payer')}<div class="soft small">{t('payment.fee.plus', { fee: amount(x.details!.payer.fee!, x.details!.payer.feeCurrency) })}</div>{/if}
        </td>
        <td class="state">
          <Badge kind={x.request ? 'request' : 'payment'} value={shownState(x)} />
          {#if x.hasIncident}<Badge kind="instance" value="INCIDENT" />{/if}
          {#if summary?.reasonCode}<div class="soft small wrap">{reasonOf(summary.reasonCode, summary.failure)}</div>{/if}
        </td>
        <td class="end soft when"><Time at={x.startedAt} absolute /></td>
      </tr>
    {/each}
  </tbody>
</table>

<style>
  .who, .receipt, .kind { max-width: 0; }
  .who { width: 24%; }
  .receipt { width: 15%; }
  .kind { width: 16%; }
  .who > span, .receipt > span, .kind > span { display: block; }
  .who a, strong { color: var(--text); font-weight: 600; }
  .money { white-space: nowrap; padding-right: 1.5rem; }
  @media (max-width: 44rem) {
    table.folds tr { display: grid; grid-template: 'who money' 'receipt kind' 'state when' / minmax(0, 1fr) auto; }
    table.folds tr::after { content: none; }
    table.folds td { width: auto; max-width: none; }
    .who { grid-area: who; }
    .receipt { grid-area: receipt; }
    .state { grid-area: state; }
    table.folds td.money { grid-area: money; padding: 0; text-align: right; }
    table.folds td.kind { grid-area: kind; text-align: right; }
    table.folds td.when { grid-area: when; text-align: right; font-size: var(--s); }
    .kind .small { display: none; }
  }
</style>
