<script lang="ts">
  import { changeAccount, openAccount } from '../act/finance';
  import { may } from '../api/access.svelte';
  import * as finance from '../api/finance';
  import type { List } from '../api/types';
  import { amount } from '../format';
  import { load } from '../load.svelte';
  import ActButton from '../parts/ActButton.svelte';
  import Answer from '../parts/Answer.svelte';
  import Badge from '../parts/Badge.svelte';
  import Empty from '../parts/Empty.svelte';
  import More from '../parts/More.svelte';
  import TenantChoice from '../parts/TenantChoice.svelte';
  import { part, route, to } from '../route.svelte';
  import { t } from '../texts/index.svelte';

  const all = load(finance.tenants);
  const tenants = $derived(all.data?.filter(x => x.ledger && may('GET ' + finance.accountsPath(x.id))));
  const tenant = $derived(route.query.get('tenant') ?? tenants?.[0]?.id ?? '');
  const list = load(s => (tenant ? finance.accounts(tenant, route.query.get('after') ?? '', s) : Promise.resolve<List<finance.Account>>({ items: [] })), c => !!c.actions, 10_000);
</script>

<h1 tabindex="-1">{t('accounts')}</h1>
<section class="card">
  {#if tenant}<header><TenantChoice {tenants} value={tenant} /><ActButton class="new" act={openAccount(tenant)} done={list.again}>{t('accounts.open')}</ActButton></header>{/if}
  <Answer of={list}>
    {#snippet children(page)}
      {#if page.items.length}
        <table class="folds" aria-label={t('accounts')}>
          <thead><tr><th>{t('accounts.account')}</th><th>{t('payment.state')}</th><th>{t('accounts.holder')}</th><th class="end">{t('accounts.balance')}</th><th class="end">{t('leg.held')}</th><th class="end">{t('accounts.available')}</th><th><span class="hidden">{t('actions')}</span></th></tr></thead>
          <tbody>
            {#each page.items as a (a.account)}
              {const toggle = $derived(a.status === 'OPEN' ? 'block' : 'unblock')}
              <tr>
                <td class="mono wrap"><a href={to(`/accounts/${part(tenant)}/${part(a.account)}`)}>{a.account}</a></td>
                <td><Badge kind="standing" value={a.status} /></td>
                <td class="wide wrap">{a.displayName}<div class="soft small">{(a.aliases ?? []).map(x => x.partyIdentifier).join(', ')}</div></td>
                {#each [[a.balance, t('accounts.balance')], [a.held, t('leg.held')], [a.available, t('accounts.available')]] as const as [sum, label] (label)}<td class="end sum" data-label={label}>{amount(sum, a.currency)} <span class="soft">{a.currency}</span></td>{/each}
                <td class="end wide sum">{#if a.status !== 'CLOSED'}
                  <ActButton class="small" act={changeAccount(tenant, a, 'fund')} done={list.again}>{t('accounts.fund')}</ActButton>
                  <ActButton class="small" act={changeAccount(tenant, a, toggle)} done={list.again}>{t(`accounts.${toggle}`)}</ActButton>
                {/if}</td>
              </tr>
            {/each}
          </tbody>
        </table>
      {:else if tenants}<Empty title={t(tenant ? 'accounts.none' : 'accounts.elsewhere')} />{/if}
      <More next={page.next} />
    {/snippet}
  </Answer>
</section>

<style>
  header :global(.new) { margin-left: auto; }
  .sum { white-space: nowrap; }
</style>
