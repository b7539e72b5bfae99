<script lang="ts">
  // What an approver compares with the provider's own records.
  import type { HeldStatement } from '../api/types';
  import { count, money } from '../format';
  import { t } from '../texts/index.svelte';

  let { held }: { held: HeldStatement } = $props();
</script>

{#if held.newAccounts}<p class="wait wrap"><strong>{t('statement.new', { account: held.newAccounts.join(', ') })}</strong></p>{/if}
<dl class="facts">
  <dt>{t('held.statement.by')}</dt><dd class="wrap">{held.by}</dd>
  {#if held.checksum}<dt>{t('held.statement.checksum')}</dt><dd class="mono wrap">{held.checksum}</dd>{/if}
  <dt>{t('held.statement.rows')}</dt><dd>{count(held.rows)}</dd>
  {#if held.totals}<dt>{t('held.statement.totals')}</dt><dd>{#each held.totals as sum, i (i)}<div>{money(sum.amount, sum.currency)}</div>{/each}</dd>{/if}
  {#each held.balances ?? [] as b, i (i)}
    <dt class="wrap">{t('accounts.balance')} {b.account ?? ''}</dt>
    <dd>{money(b.opening.amount, b.opening.currency)} → {money(b.closing.amount, b.closing.currency)}</dd>
  {/each}
  <dt>{t('held.statement.options')}</dt><dd class="mono small wrap">{JSON.stringify(held.options)}</dd>
  {#if held.layout}<dt>{t('held.statement.layout')}</dt><dd class="mono small wrap">{JSON.stringify(held.layout)}</dd>{/if}
</dl>
