<script lang="ts">
  // What the review has found in one row.
  import type { Destination, HeldRow } from '../api/batches';
  import { money } from '../format';
  import Said from '../parts/Said.svelte';
  import { part, to } from '../route.svelte';
  import { t } from '../texts/index.svelte';
  import { addressLine } from './address';

  let { row }: { row: HeldRow } = $props();
  const m = $derived(row.marks ?? {});
  const tones = { matches: 'soft', close: 'soft', differs: 'wait', unusable: 'bad', pending: 'wait', failed: 'wait', nameless: 'soft' };
  const numberOf = (d: Destination) =>
    [d.payee.partyIdentifier, d.payeeTenant !== row.payeeTenant && d.payeeTenant, d.bankCode].filter(Boolean).join(' ');
</script>

{#if m.rejection}<div class="bad">{t('mark.rejected')} <Said text={m.rejection} /></div>{/if}
{#if m.payeeCheck}<p class={tones[m.payeeCheck]}>{t(`mark.payee.${m.payeeCheck}`)}</p>{/if}
{#if m.lacksAddress}<p class="wait">{t('mark.noAddress')}</p>{/if}
{#if m.form}<div class="wait">{t('mark.form')} <Said text={m.form} /></div>{/if}
{#if row.unpaidIn}
  <p class="wait">{t('mark.duplicateUnpaid')} (<a href={to('/batches/' + part(row.unpaidIn))}>{t('batch.duplicates.of')}</a>)</p>
{/if}
{#if m.paidBefore}
  <p class="wait">
    {t('mark.paidBefore', { amount: money(m.paidBefore.amount.amount, m.paidBefore.amount.currency) })}
    (<a href={to('/batches/' + part(m.paidBefore.batchId))}>{t('batch.duplicates.of')}</a>)
  </p>
{/if}
{#if m.samePayeeAs}<p class="wait">{t('mark.payeeTwice', { row: m.samePayeeAs })}</p>{/if}
{#if m.changedFrom}<p class="wait">{t('mark.changed', { number: numberOf(m.changedFrom) })}</p>{/if}
{#if m.correctedTo}<p class="wait">{t('mark.corrected', { number: numberOf(m.correctedTo) })}</p>{/if}
{#if m.rulesUnchecked}<p class="wait">{t('mark.rulesUnchecked')}</p>{/if}
{#if m.sent?.payeeName}<p class="soft">{t('mark.sent.name', { text: m.sent.payeeName })}</p>{/if}
{#if m.sent?.note}<p class="soft">{t('mark.sent.note', { text: m.sent.note })}</p>{/if}
{#if m.sent?.address}<p class="soft">{t('mark.sent.address', { text: addressLine(m.sent.address) })}</p>{/if}
{#if m.newPayee}<p class="soft">{t('mark.newPayee')}</p>{/if}
{#if m.lastAmount && m.lastAmount.amount !== m.paidBefore?.amount.amount}
  <p class="soft">{t('mark.otherAmount', { amount: money(m.lastAmount.amount, m.lastAmount.currency) })}</p>
{/if}
