<script lang="ts">
  // What an approver must see of a booking.
  import type { Booking } from '../api/types';
  import { money, place } from '../format';
  import { t } from '../texts/index.svelte';

  let { booking: b }: { booking: Booking } = $props();
</script>

<span class="wrap"><strong>{t(`breaks.${b.kind}`)}</strong>: {[b.reverses && t(`breaks.${b.reverses}`), money(b.amount?.amount, b.amount?.currency), b.place && place(b.place), b.descriptionText, b.reference].filter(Boolean).join(' · ')}</span>
{#each b.set?.payments ?? [] as p (p.transactionId)}<span class="wrap small">{t('payment')} <span class="mono">{p.transactionId}</span>: {money(p.amount, b.amount?.currency)}</span>{/each}
{#if b.set?.charge}<span class="wrap">{t('book.charge')}: {money(b.set.charge, b.amount?.currency)}</span>{/if}
{#if b.rule}<span class="wrap wait">{t('rules.made', { text: b.rule.descriptionText, limit: b.rule.limit })}</span>{/if}
{#if b.reverses}<span class="wrap soft">{t(b.rule ? 'book.reverse.rule' : 'book.reverse.effect')}</span>{/if}
