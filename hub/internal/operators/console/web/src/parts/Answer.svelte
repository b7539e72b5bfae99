<script lang="ts" generics="T">
  // What is shown of an answer: its outline while it loads, why there is none and what to do, or the answer.
  import type { Snippet } from 'svelte';
  import type { Loaded } from '../load.svelte';
  import Trouble from './Trouble.svelte';
  import { t } from '../texts/index.svelte';

  let { of, children, lines = 6 }: { of: Loaded<T>; children: Snippet<[T]>; lines?: number } = $props();
</script>

{#if of.data !== undefined}
  {#if of.problem && of.problem.kind !== 'lost' && of.problem.kind !== 'session'}<Trouble problem={of.problem} again={of.again} />{/if}
  <div aria-busy={of.busy}>{@render children(of.data)}</div>
{:else if of.problem}
  <Trouble problem={of.problem} again={of.again} ifLost="problem.lost.retries" />
{:else}
  <div class="outline" role="status"><span class="hidden">{t('loading')}</span>{#each { length: lines } as _}<i class="pulse"></i>{/each}</div>
{/if}

<style>
  .outline { display: grid; gap: .8rem; padding: 1rem; }
  i { height: 1rem; border-radius: 4px; background: var(--sunk); }
  i:nth-child(3n) { width: 72%; }
  i:nth-child(3n + 1) { width: 88%; }
</style>
