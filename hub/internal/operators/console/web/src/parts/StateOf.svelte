<script lang="ts">
  // The status of a payment that a page knows only by its id and state. COMMITTED does not tell whether the money has gone back.
  import * as payhub from '../api/payhub';
  import { shownState } from '../format';
  import { load } from '../load.svelte';
  import Badge from './Badge.svelte';

  let { id, state }: { id: string; state: string } = $props();
  const paid = $derived(state === 'COMMITTED' ? id : '');
  const found = load(async s => (paid ? payhub.transfer(paid, s) : undefined), c => !!c.actions);
</script>

<Badge kind="payment" value={found.data?.state === state ? shownState(found.data) : state} />
