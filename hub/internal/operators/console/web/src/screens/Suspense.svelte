<script lang="ts">
  // The queue of the money that is still in suspense.
  import { tenants } from '../api/finance';
  import * as payhub from '../api/payhub';
  import { idOf, money, isPhone, party } from '../format';
  import { load } from '../load.svelte';
  import Answer from '../parts/Answer.svelte';
  import Empty from '../parts/Empty.svelte';
  import More from '../parts/More.svelte';
  import SuspenseActions from '../parts/SuspenseActions.svelte';
  import TenantChoice from '../parts/TenantChoice.svelte';
  import Time from '../parts/Time.svelte';
  import { part, route, to } from '../route.svelte';
  import { t } from '../texts/index.svelte';

  const tenant = $derived(route.query.get('tenant') ?? '');
  const known = load(tenants);
  const list = load(s => payhub.suspense({ tenant, after: route.query.get('after') ?? '', limit: 50 }, s), c => !!c.actions, 5000);
  const waiting = load(s => payhub.actions({ state: 'WAITING', limit: 1000 }, s), c => !!c.actions);
  const requestFor = (id: string) => waiting.data?.items.find(a => a.action.targets.some(x => x.transactionId === id));
</script>

<h1 tabindex="-1">{t('suspense')}</h1>
<section class="card">
  <header><p class="soft about">{t('suspense.about')}</p><TenantChoice tenants={known.data} value={tenant} optional /></header>
  <Answer of={list}>
    {#snippet children(page)}
      {#if page.items.length}
        <table class="folds" aria-label={t('suspense')}>
          <thead>
            <tr>
              <th>{t('payment.payer')}</th><th>{t('payment.receipt')}</th><th>{t('suspense.typed')}</th>
              <th class="end">{t('payment.amount')}</th><th>{t('suspense.age')}</th><th class="end">{t('action.what')}</th>
            </tr>
          </thead>
          <tbody>
            {#each page.items as x (x.processInstanceKey)}
              {const request = $derived(requestFor(x.transactionId))}
              {const arrival = $derived(x.details?.legs?.find(l => l.id === 'payer'))}
              <tr>
                <td class="wide wrap"><strong>{x.details?.summary?.payerName ?? ''}</strong> <span class={['soft', { whole: isPhone(party(x.payer)) }]}>{party(x.payer)}</span></td>
                <td class="wide wrap">
                  <span class="mono">{x.details?.summary?.receipt ?? ''}</span>
                  <span class="soft small">{x.payeeTenantId}{arrival?.rail ? `/${arrival.rail}` : ''}</span>
                </td>
                <td class="wide wrap">“{party(x.payee)}” <span class="soft">{x.details?.note ?? ''}</span></td>
                <td class="end sum">
                  <a href={to('/payments/' + part(idOf(x)))}>{x.details?.suspense?.map(s => money(s.remaining.amount, s.remaining.currency)).join(', ')}</a>
                </td>
                <td class="soft"><Time at={x.startedAt} /></td>
                <td class="end wide">
                  {#if request}<a href={to('/actions/' + part(request.action.id))}>{t('action.WAITING')}</a>
                  {:else}<SuspenseActions transfer={x} done={list.again} />{/if}
                </td>
              </tr>
            {/each}
          </tbody>
        </table>
      {:else}<Empty title={t('suspense.none')} />{/if}
      <More next={page.next} />
    {/snippet}
  </Answer>
</section>

<style>
  .about { margin-right: auto; }
  strong, .sum { font-weight: 600; }
  .sum { white-space: nowrap; }
</style>
