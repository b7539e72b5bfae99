<script lang="ts">
  // The debits and credits of a payment.
  import type { Leg } from '../api/types';
  import { amount, isPhone, legName } from '../format';
  import Badge from '../parts/Badge.svelte';
  import Id from '../parts/Id.svelte';
  import { named, t } from '../texts/index.svelte';

  /** isBack is set for the return of a payout, whose roles are the reverse of what a clerk expects. */
  let { legs, isBack }: { legs: Leg[]; isBack: boolean } = $props();
</script>

<div class="scroll"><table class="folds" aria-label={t('legs')}>
  <thead><tr><th>{t('legs.leg')}</th><th class="end">{t('payment.amount')}</th><th>{t('legs.place')}</th><th>{t('legs.account')}</th><th>{t('payment.state')}</th><th>{t('money.reference')}</th></tr></thead>
  <tbody>{#each legs as l (l.id)}
    {const reference = $derived(l.providerReference || l.reference)}
    <tr>
      <td><strong>{(isBack && named('legs.back', l.role, '')) || named('legs.role', l.role)}</strong>{#if l.id !== l.role}{' '}<span class="soft">{legName(l.id)}</span>{/if}</td>
      <td class="end sum"><span class="soft small">{t(`legs.${l.side}`)}</span> {amount(l.amount.amount, l.amount.currency)} {l.amount.currency}</td>
      <td>{l.tenant}{l.rail ? ` / ${l.rail}` : ''}</td>
      <td class={isPhone(l.account) ? 'whole' : 'wrap'}>{l.account ?? ''}</td>
      <td><Badge kind="leg" value={l.state} /></td>
      <td class="wide reference">{#if reference}<Id value={reference} what={t('money.reference')} />{/if}</td>
    </tr>
  {/each}</tbody>
</table></div>

<style>
  .scroll { border-top: 1px solid var(--line); }
  .sum { white-space: nowrap; }
  .reference { max-width: 24rem; }
</style>
