<script lang="ts">
  // The debits and credits of an account in a built-in ledger, newest first.
  import { get } from '../api/call';
  import { accountsPath } from '../api/finance';
  import type { Result, Schemas } from '../api/types';
  import { money, startOfDay, zone } from '../format';
  import { load } from '../load.svelte';
  import Answer from '../parts/Answer.svelte';
  import Empty from '../parts/Empty.svelte';
  import More from '../parts/More.svelte';
  import Time from '../parts/Time.svelte';
  import { filter, part, route, to } from '../route.svelte';
  import { firstComplete, named, t } from '../texts/index.svelte';

  let { tenant, account }: { tenant: string; account: string } = $props();
  const path = $derived(`${accountsPath(tenant)}/${part(account)}/entries`);
  const given = (name: string): string => route.query.get(name) ?? '';
  const query = $derived({ order: 'desc', after: given('after'), from: startOfDay(given('from')), to: startOfDay(given('to')) });
  const list = load(s => get<Result<'listEntries'>>(path, query, s), c => !!(c.transfers || c.actions));
  /** The reference of a payment's operation begins with the id of that payment. */
  const paymentOf = (reference: string): string | undefined => /^[0-9a-f-]{36}(?=:)/.exec(reference)?.[0];
  const partiesOf = ({ payment }: Schemas['LedgerEntry']): string =>
    firstComplete(['item.parties', 'item.parties.from', 'item.parties.to'], { payer: payment?.payerName, payee: payment?.payeeName });
</script>

<header>
  <p class="small"><a href={to('/accounts', { tenant })}>{t('accounts')}</a></p>
  <h1 tabindex="-1" class="wrap">{account} <span class="soft">{tenant}</span></h1>
</header>
<section class="card">
  <header class="dated">
    <h2>{t('accounts.entries')}</h2>
    {#each ['from', 'to'] as const as name (name)}
      <label>
        <span>{t(`payments.${name}`, { zone: zone(new Date()) })}</span>
        <input type="date" value={given(name)} onchange={e => filter({ [name]: e.currentTarget.value, after: '' })} />
      </label>
    {/each}
  </header>
  <Answer of={list}>
    {#snippet children(page)}
      {#if page.items.length}
        <table class="folds" aria-label={t('accounts.entries')}>
          <thead><tr><th>{t('action.at')}</th><th>{t('money.operation')}</th><th>{t('accounts.counterparty')}</th><th class="end">{t('payment.amount')}</th><th class="end">{t('accounts.balance')}</th></tr></thead>
          <tbody>
            {#each page.items as e, i (i)}
              {const payment = $derived(e.payment?.transactionId ?? paymentOf(e.reference))}
              <tr>
                <td class="soft whole"><Time at={e.at} absolute /></td>
                <td>{named('operation', e.operation)}{e.grant ? ` (${e.grant})` : ''}{#if e.payment && e.payment.kind !== e.operation}{' '}<span class="soft">{named('kind', e.payment.kind)}</span>{/if}</td>
                <td class="wide wrap">{#if payment}<a href={to('/payments/' + part(payment))}>{partiesOf(e) || t('payment.show')}</a>{:else}<span class="mono">{e.reference}</span>{/if}</td>
                <td class="end whole"><strong>{money(e.amount.amount, e.amount.currency)}</strong></td>
                <td class="end whole" data-label={t('accounts.balance')}>{money(e.balance.amount, e.balance.currency)}</td>
              </tr>
            {/each}
          </tbody>
        </table>
      {:else}<Empty title={t(query.from || query.to ? 'accounts.entries.none.then' : 'accounts.entries.none')} />{/if}
      <More next={page.next} />
    {/snippet}
  </Answer>
</section>

<style>
  h1 span { font-weight: 400; font-size: var(--l); }
  .dated { flex-wrap: wrap; align-items: end; gap: .5rem .75rem; }
  .dated h2 { margin-right: auto; align-self: center; }
</style>
