<script lang="ts">
  // A payment in one line, for a list that has only its id.
  import * as payhub from '../api/payhub';
  import { money, nameOf } from '../format';
  import { load } from '../load.svelte';

  let { id }: { id: string } = $props();
  const reference = $derived(id); // the row is renewed with each poll, and its id is not
  const found = load(async s => (await payhub.transfers({ reference }, s)).items.find(x => x.transactionId === reference));
  const x = $derived(found.data);
</script>

{#if x}{nameOf(x, 'payer')} → {nameOf(x, 'payee')}, {money(x.amount, x.currency)} {x.details?.summary?.receipt ?? ''}{/if}
