<script lang="ts">
  // A state in a word, with a mark whose form differs too, so that nobody has to tell colours apart.
  import { named } from '../texts/index.svelte';
  import { toneOf } from '../tone';

  let { kind, value }: { kind: 'payment' | 'request' | 'instance' | 'action' | 'inbox' | 'outcome' | 'leg' | 'progress' | 'rail' | 'incident' | 'batch' | 'task' | 'run' | 'refund' | 'return' | 'callback' | 'evaluation' | 'case' | 'day' | 'standing' | 'submission'; value: string } = $props();
  const tone = $derived(toneOf(kind, value));
</script>

<span class="badge {tone}"><svg viewBox="0 0 10 10" aria-hidden="true">{#if tone === 'good'}<path d="m1.5 5.3 2.4 2.4 4.6-5" />{:else if tone === 'wait'}<path d="M5 1v5M5 8.2v.3" />{:else if tone === 'bad'}<path d="m2 2 6 6M8 2 2 8" />{:else if tone === 'busy'}<circle cx="5" cy="5" r="3" />{:else}<path d="M2 5h6" />{/if}</svg>{named(kind, value)}</span>

<style>
  .badge { display: inline-flex; align-items: center; gap: .3rem; padding: .05rem .5rem .05rem .4rem; border-radius: 1rem; font-size: var(--s); font-weight: 550; white-space: nowrap; color: var(--soft); background: var(--sunk); }
  svg { width: .65rem; height: .65rem; fill: none; stroke: currentColor; stroke-width: 1.8; stroke-linecap: round; stroke-linejoin: round; }
  .good { color: var(--good); background: var(--good-back); }
  .wait { color: var(--wait); background: var(--wait-back); }
  .bad { color: var(--bad); background: var(--bad-back); }
  .busy { color: var(--link); background: var(--info-back); }
</style>
