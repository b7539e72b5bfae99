<script lang="ts">
  import type { Problem } from '../api/problem';
  import { t } from '../texts/index.svelte';

  let { problem, again }: { problem: Problem; again?: () => void } = $props();
</script>

<div class="trouble" role="alert">
  {#if problem.violations.length}
    <p><strong>{t('batch.invalid')}</strong></p>
    <ul>{#each problem.violations as violation, i (i)}<li>{violation}</li>{/each}</ul>
  {:else}
    <p><strong>{problem.message}</strong></p>
    {#if problem.cure}<p>{problem.cure}</p>{/if}
  {/if}
  {#if again && problem.kind !== 'session'}<button type="button" onclick={again}>{t('again')}</button>{/if}
</div>

<style>
  .trouble { display: grid; gap: .35rem; justify-items: start; margin: .75rem; padding: .75rem 1rem; border-radius: 6px; background: var(--bad-back); overflow-wrap: anywhere; }
  strong { color: var(--bad); font-weight: 600; }
  button { margin-top: .35rem; }
</style>
