<script lang="ts">
  // A decision's table or expression, with the matched rules highlighted.
  import { onMount } from 'svelte';
  import { type Decision, model } from '../api/decisions';
  import { type Problem, problemOf } from '../api/problem';
  import Trouble from '../parts/Trouble.svelte';
  import { t } from '../texts/index.svelte';

  let { decision, matched }: { decision: Decision; /** Rule numbers, from 1. */ matched: number[] } = $props();
  let container: HTMLElement;
  let status = $state<'loading' | 'shown' | 'unsupported'>('loading');
  let problem = $state.raw<Problem>();

  onMount(() => {
    const shown = Promise.all([import('./viewer'), model(decision.decisionDefinitionKey)]).then(([{ show }, xml]) => show(container, xml, decision.decisionDefinitionId));
    shown.then(viewer => { status = viewer ? 'shown' : 'unsupported'; }, thrown => { problem = problemOf(thrown); });
    return () => void shown.then(viewer => viewer?.destroy(), () => {});
  });
  // A rule's id is optional in DMN, so rows are found by position.
  $effect(() => {
    if (status === 'shown') container.querySelectorAll('.tjs-table tbody tr').forEach((row, i) => row.classList.toggle('matched', matched.includes(i + 1)));
  });
</script>

{#if problem}<Trouble {problem} />{:else if status !== 'shown'}<p class="soft" role="status">{t(status === 'loading' ? 'loading' : 'decision.unsupported')}</p>{/if}
<div class={['logic scroll', { shown: status === 'shown' }]} bind:this={container}></div>

<style>
  p { padding: 1rem; }
  /* dmn-js has a light theme only. */
  .shown { position: relative; color-scheme: light; background: #fff; color: #171b22; padding: 1rem; border-radius: 0 0 var(--round) var(--round); }
  .logic :global(.tjs-table tr.matched td) { background: #e4f4ea; font-weight: 600; }
  /* A wide table would lie under the watermark. */
  .logic :global(.tjs-table-container) { margin-bottom: 2.5rem; }
  .logic :global(.view-drd) { display: none; }
  .logic :global(.tjs-table th) { white-space: normal; color: inherit; }
  /* The watermark's dialog has inline styles, which the content security policy blocks. */
  :global(.bjs-powered-by-lightbox, .bjs-powered-by-lightbox .backdrop) { position: fixed; inset: 0; z-index: 10; background: #0002; }
  :global(.bjs-powered-by-lightbox .notice) { position: fixed; left: 50%; top: 40%; z-index: 11; translate: -50%; padding: 1rem; background: #fff; color: #171b22; }
</style>
