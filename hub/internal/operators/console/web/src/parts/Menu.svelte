<script lang="ts">
  // Buttons that are rarely needed, behind one that unfolds them.
  import type { Snippet } from 'svelte';

  let { label, children }: { label: string; children: Snippet } = $props();
  let isOpen = $state(false);
</script>

<button type="button" aria-expanded={isOpen} onclick={() => { isOpen = !isOpen; }}>
  {label}<svg viewBox="0 0 10 10" aria-hidden="true"><path d={isOpen ? 'm2 6.5 3-3 3 3' : 'm2 3.5 3 3 3-3'} /></svg>
</button>
{#if isOpen}<div class="row" role="group" aria-label={label}>{@render children()}</div>{/if}

<style>
  button { white-space: normal; }
  svg { flex: none; width: .7rem; height: .7rem; fill: none; stroke: currentColor; stroke-width: 1.5; }
  div { flex-basis: 100%; padding: .5rem; border-radius: 6px; background: var(--sunk); }
</style>
