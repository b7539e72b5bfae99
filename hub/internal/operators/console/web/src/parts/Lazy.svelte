<script lang="ts">
  import type { Component } from 'svelte';
  import { problemOf } from '../api/problem';
  import Trouble from './Trouble.svelte';

  let { code, given }: { code: () => Promise<{ default: Component<any> }>; given: Record<string, unknown> } = $props();
  const loading = $derived(code());
</script>

{#await loading then { default: Page }}
  <Page {...given} />
{:catch thrown}
  <Trouble problem={problemOf(thrown)} again={() => location.reload()} />
{/await}
