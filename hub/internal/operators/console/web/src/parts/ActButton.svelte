<script lang="ts">
  // Opens the dialog of an act. A user who may not send its request gets no button.
  import type { Snippet } from 'svelte';
  import type { HTMLButtonAttributes } from 'svelte/elements';
  import type { Act } from '../act/acts';
  import { ask } from '../act/ask.svelte';
  import { may, pageTenants } from '../api/access.svelte';

  let { act, done, children, ...attributes }: { act: Act; done: () => void; children: Snippet } & HTMLButtonAttributes = $props();
  const tenants = pageTenants();
</script>

{#if act.isPermitted ?? may('POST ' + act.path, tenants())}
  <button type="button" {...attributes} onclick={() => ask(act, done)}>{@render children()}</button>
{/if}
