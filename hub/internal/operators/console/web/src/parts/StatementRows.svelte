<script lang="ts">
  // What became of the rows of a statement.
  import type { Run } from '../api/reconciliations';
  import { amount, count, money } from '../format';
  import { named, t } from '../texts/index.svelte';

  let { statement: s }: { statement: NonNullable<NonNullable<Run['result']>['statement']> } = $props();
</script>

<dl class="facts">
  <dt>{t('rows.matched')}</dt><dd>{count(s.matched)}</dd>
  {#if s.reported}<dt>{t('rows.reported')}</dt><dd>{count(s.reported)}</dd>{/if}
  {#if s.carried}<dt>{t('rows.carried')}</dt><dd>{count(s.carried)}</dd>{/if}
  {#each s.explained as e, i (i)}<dt>{named('rows', e.kind)}</dt><dd>{count(e.count)} <span class="soft">({money(e.amount, e.currency)})</span></dd>{/each}
  {#if s.repeated}<dt>{t('rows.repeated')}</dt><dd>{count(s.repeated)}</dd>{/if}
  {#each s.balances as b, i (i)}<dt class="wrap">{t('accounts.balance')} {b.account ?? ''}</dt><dd>{amount(b.opening, b.currency)} → {money(b.closing, b.currency)}</dd>{/each}
  {#if s.ignoredCount}
    <dt>{t('rows.ignored')}</dt>
    <dd class="wrap">{count(s.ignoredCount)}{#each s.ignored ?? [] as row (row.line)}<div class="soft small">{row.line}: {row.descriptionText}</div>{/each}</dd>
  {/if}
</dl>
