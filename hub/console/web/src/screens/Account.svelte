<script lang="ts">
  // The debits and credits of an account in a built-in ledger, oldest first.
  import { get } from '../api/call';
  import { accountsPath } from '../api/finance';
  import type { Result } from '../api/types';
  import { money } from '../format';
  import { load } from '../load.svelte';
  import Answer from '../parts/Answer.svelte';
  import Empty from '../parts/Empty.svelte';
  import More from '../parts/More.svelte';
  import Time from '../parts/Time.svelte';
  import { part, route, to } from '../route.svelte';
  import { named, t } from '../texts/index.svelte';

  let { tenant, account }: { tenant: string; account: string } = $props();
  const path = $derived(`${accountsPath(tenant)}/${part(account)}/entries`);
  const list = load(s => get<Result<'listEntries'>>(path, { after: route.query.get('after') ?? '' }, s), c => !!(c.transfers || c.actions));
  /** The reference of a payment's operation begins with the id of that payment. */
  const paymentOf = (reference: string): string | undefined => /^[0-9a-f-]{36}(?=:)/.exec(reference)?.[0];
</script>

<header>
  <p class="small"><a href={to('/accounts', { tenant })}>{t('accounts')}</a></p>
  <h1 tabindex="-1" class="wrap">{account} <span class="soft">{tenant}</span></h1>
</header>
<section class="card">
  <header><h2>{t('accounts.entries')}</h2></header>
  <Answer of={list}>
    {#snippet children(page)}
      {#if page.items.length}
        <table class="folds" aria-label={t('accounts.entries')}>
          <thead><tr><th>{t('action.at')}</th><th>{t('money.operation')}</th><th>{t('column.id')}</th><th class="end">{t('payment.amount')}</th><th class="end">{t('accounts.balance')}</th></tr></thead>
          <tbody>
            {#each page.items as e, i (i)}
              {@const payment = paymentOf(e.reference)}
              <tr>
                <td class="soft whole"><Time at={e.at} absolute /></td>
                <td>{named('operation', e.operation)}{e.grant ? ` (${e.grant})` : ''}</td>
                <td class="wide wrap">{#if payment}<a href={to('/payments/' + payment)}>{t('payment.show')}</a>{:else}<span class="mono">{e.reference}</span>{/if}</td>
                <td class="end whole"><strong>{money(e.amount.amount, e.amount.currency)}</strong></td>
                <td class="end whole" data-label={t('accounts.balance')}>{money(e.balance.amount, e.balance.currency)}</td>
              </tr>
            {/each}
          </tbody>
        </table>
      {:else}<Empty title={t('accounts.entries.none')} />{/if}
      <More next={page.next} />
    {/snippet}
  </Answer>
</section>

<style>
  h1 span { font-weight: 400; font-size: var(--l); }
</style>
