<script lang="ts">
  import { classOf, type Problem } from '../api/problem';
  import { statementOf } from '../facts';
  import { type Key, language, t } from '../texts/index.svelte';
  import Technical from './Technical.svelte';

  /** ifLost says what follows a request without a response. Only the sender knows whether it is repeated. */
  let { problem, again, ifLost }: { problem: Problem; again?: () => void; ifLost?: Key } = $props();
  const statement = $derived(problem.fact ? statementOf(problem.fact, classOf(problem.status), problem.message, problem.cure)
    : { text: problem.message, next: problem.cure, technical: [] });
</script>

<div class="trouble" role="alert">
  {#if problem.violations.length}
    <p><strong>{t('batch.invalid')}</strong></p>
    {#if language() === 'en'}<ul>{#each problem.violations as violation, i (i)}<li>{violation}</li>{/each}</ul>
    {:else}
      {const cells = $derived(problem.cells ?? [])}
      <ul>{#each cells as { line, column, missing }, i (i)}<li>{t(missing ? 'batch.cell.missing' : 'batch.cell.invalid', { line, column })}</li>{/each}</ul>
      <Technical texts={problem.violations} open={cells.length < problem.violations.length} />
    {/if}
  {:else}
    <p><strong>{statement.text}</strong></p>
    {#if statement.next}<p>{statement.next}{#if ifLost && problem.kind === 'lost'}{' '}{t(ifLost)}{/if}</p>{/if}
    <Technical texts={statement.technical} />
  {/if}
  {#if again && problem.kind !== 'session'}<button type="button" onclick={again}>{t('again')}</button>{/if}
</div>

<style>
  .trouble { display: grid; gap: .35rem; justify-items: start; margin: .75rem; padding: .75rem 1rem; border-radius: 6px; background: var(--bad-back); overflow-wrap: anywhere; }
  strong { color: var(--bad); font-weight: 600; }
  button { margin-top: .35rem; }
</style>
