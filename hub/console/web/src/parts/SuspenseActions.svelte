<script lang="ts">
  // The ways out of suspense that are open for the money of a payment's payee.
  import { assign, sendBack } from '../act/acts';
  import { ask } from '../act/ask.svelte';
  import type { Transfer } from '../api/types';
  import { some } from '../format';
  import { t } from '../texts/index.svelte';

  let { transfer, done }: { transfer: Transfer; done: () => void } = $props();
  const leg = $derived(transfer.details?.legs?.find(l => l.id === 'payee'));
  const held = $derived(transfer.details?.suspense?.find(s => s.account === leg?.account && some(s.remaining.amount)));
</script>

{#if held?.exits.some(exit => exit.state !== 'COMMITTED')}
  <span class="soft small">{t('suspense.leaving')}</span>
{:else if held}
  {#if held.assignable}<button type="button" onclick={() => ask(assign(transfer, held), done)}>{t('suspense.assign')}</button>{/if}
  <button type="button" onclick={() => ask(sendBack(transfer, held), done)}>{t('suspense.return')}</button>
{/if}
