<script lang="ts">
  // Nothing is there: what that means, and what to do next.
  import type { Snippet } from 'svelte';
  let { title, children }: { title: string; children?: Snippet } = $props();
</script>

<div class="empty">
  <p class="title">{title}</p>
  {#if children}<div class="soft">{@render children()}</div>{/if}
</div>

<style>
  .empty { display: grid; gap: .35rem; justify-items: center; text-align: center; padding: 2.25rem 1rem; }
  .title { font-weight: 600; }
  div div { max-width: 34rem; }
</style>
