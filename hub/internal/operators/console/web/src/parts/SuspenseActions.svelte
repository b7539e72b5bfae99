<script lang="ts">
  // The ways out of suspense that are open for the money of a payment's payee.
  import { assign, sendBack } from '../act/acts';
  import type { Transfer } from '../api/types';
  import { some } from '../format';
  import { t } from '../texts/index.svelte';
  import ActButton from './ActButton.svelte';

  let { transfer, done }: { transfer: Transfer; done: () => void } = $props();
  const leg = $derived(transfer.details?.legs?.find(l => l.id === 'payee'));
  const held = $derived(transfer.details?.suspense?.find(s => s.account === leg?.account && some(s.remaining.amount)));
</script>

{#if held?.exits.some(exit => exit.state !== 'COMMITTED')}
  <span class="soft small">{t('suspense.leaving')}</span>
{:else if held}
  {#if held.assignable}<ActButton act={assign(transfer, held)} done={done}>{t('suspense.assign')}</ActButton>{/if}
  <ActButton act={sendBack(transfer, held)} done={done}>{t('act.refund')}</ActButton>
{/if}
