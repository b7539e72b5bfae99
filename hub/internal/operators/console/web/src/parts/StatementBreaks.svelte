<script lang="ts">
  // A statement that is accepted, or one that is withdrawn or replaced with the open breaks that this may clear.
  import type { StatementTarget } from '../api/types';
  import { money } from '../format';
  import { part, to } from '../route.svelte';
  import { named, t } from '../texts/index.svelte';
  import HeldStatement from './HeldStatement.svelte';

  let { statement: s }: { statement: StatementTarget } = $props();
</script>

<div class="statement">
  <p class="wrap">
    <a href={to('/reconciliations/' + part(s.reconciliationId))}>{s.name || t('statement')}</a>{#if !s.held}:
      {s.openBreaks ? t('statement.breaks', { n: s.openBreaks }) : t('statement.breaks.none')}{/if}
  </p>
  {#if s.held}<HeldStatement held={s.held} />{/if}
  {#each s.breaks ?? [] as b (b.breakId)}
    <p><a href={to('/breaks/' + part(b.breakId))}>{named('break', b.kind)}</a> <strong>{money(b.amount.amount, b.amount.currency)}</strong></p>
  {/each}
</div>

<style>
  .statement { display: grid; gap: .25rem; flex-basis: 100%; min-width: 0; }
</style>
