<script lang="ts">
  // The cells of a task's row that say which payment it is about.
  import * as payhub from '../api/payhub';
  import { amount, idOf, nameOf } from '../format';
  import { load } from '../load.svelte';
  import { part, to } from '../route.svelte';
  import { named } from '../texts/index.svelte';

  let { instance }: { instance: string } = $props();
  const key = $derived(instance); // the row is renewed with each poll, and its key is not
  const found = load(s => payhub.paymentOf(key, s));
  const x = $derived(found.data?.payment);
</script>

<td class="end sum">{#if x}{amount(x.amount, x.currency)} <span class="soft">{x.currency}</span>{/if}</td>
<td class="wide wrap">{#if x}<a href={to('/payments/' + part(idOf(x)))}>{nameOf(x, 'payer')} → {nameOf(x, 'payee')}</a><div class="soft small">{named('kind', x.details?.summary?.kind ?? '')} {x.details?.summary?.receipt ?? x.clientRefId}</div>{/if}</td>

<style>
  .sum { font-weight: 600; white-space: nowrap; }
  .sum span { font-weight: 400; }
</style>
