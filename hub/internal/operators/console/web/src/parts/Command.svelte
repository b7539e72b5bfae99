<script lang="ts">
  // The variables of an action. The changes of a deployment are shown as lines, and not as a JSON list.
  import { written } from '../api/json';

  let { variables, deploys }: { variables: unknown; deploys: boolean } = $props();
  const command = $derived(variables as Record<string, unknown>);
  const changes = $derived(deploys && Array.isArray(command.changes) ? command.changes.map(line => String(line).replace(/\n/g, '\\n')) : undefined);
</script>

{#if changes}
  <pre class="wrap">{changes.join('\n')}</pre>
  <pre class="wrap soft">{written({ ...command, changes: undefined })}</pre>
{:else}
  <pre class="wrap">{written(variables)}</pre>
{/if}

<style>
  pre { white-space: pre-wrap; }
  pre + pre { margin-top: .75rem; }
</style>
