<script lang="ts">
  import { clockNow } from '../clock.svelte';
  import { exact, relative, timestamp } from '../format';

  let { at, absolute = false }: { at: number | string; absolute?: boolean } = $props();
  const ms = $derived(typeof at === 'number' ? at : Date.parse(at));
</script>

<time datetime={new Date(ms).toISOString()} title={exact(ms)}>{absolute ? timestamp(ms) : relative(ms, clockNow())}</time>

<style>
  time { white-space: nowrap; }
</style>
