<script lang="ts">
  // A statement that is withdrawn or replaced, with the open breaks that this may clear.
  import type { StatementTarget } from '../api/types';
  import { money } from '../format';
  import { part, to } from '../route.svelte';
  import { named, t } from '../texts/index.svelte';

  let { statement: s }: { statement: StatementTarget } = $props();
</script>

<div class="statement">
  <p class="wrap">
    <a href={to('/reconciliations/' + part(s.reconciliationId))}>{s.name || t('statement')}</a>:
    {s.openBreaks ? t('statement.breaks', { n: s.openBreaks }) : t('statement.breaks.none')}
  </p>
  {#each s.breaks ?? [] as b (b.breakId)}
    <p><a href={to('/breaks/' + part(b.breakId))}>{named('break', b.kind)}</a> <strong>{money(b.amount.amount, b.amount.currency)}</strong></p>
  {/each}
  {#if s.replacedBy}<p><a href={to('/reconciliations/' + part(s.replacedBy))}>{t('statement.replacement')}</a></p>{/if}
</div>

<style>
  .statement { display: grid; gap: .25rem; flex-basis: 100%; min-width: 0; }
</style>
