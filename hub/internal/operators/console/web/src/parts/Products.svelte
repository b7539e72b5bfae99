<script lang="ts">
  // What each hook or flow of the user's tenants has done with a payment.
  import type { Schemas } from '../api/types';
  import { money } from '../format';
  import { adviceOf, reasonOf } from '../reasons';
  import { part, to } from '../route.svelte';
  import { textsOf } from '../texts/index.svelte';

  let { products, hasFailed, areFeesReturned }: { products: Schemas['Product'][]; hasFailed: boolean; areFeesReturned: boolean } = $props();

  const say = textsOf({
    title: 'Products', payer: 'of the payer’s institution', payee: 'of the payee’s institution', rejected: 'Rejected the payment.',
    payersFee: 'Fee of {amount}, paid by the payer', payeesFee: 'Fee of {amount}, taken from the payee’s credit',
    plannedFee: 'Fee of {amount}, which was not charged', started: 'Payment of {amount}', startedAny: 'Payment', failed: 'Failed:',
    returnedFee: 'Fee of {amount}, which a refund has returned',
  }, {
    title: 'Produits', payer: 'de l’institution du payeur', payee: 'de l’institution du bénéficiaire', rejected: 'A rejeté le paiement.',
    payersFee: 'Frais de {amount}, à la charge du payeur', payeesFee: 'Frais de {amount}, retenus sur le crédit du bénéficiaire',
    plannedFee: 'Frais de {amount}, qui n’ont pas été prélevés', started: 'Paiement de {amount}', startedAny: 'Paiement', failed: 'Échec :',
    returnedFee: 'Frais de {amount}, restitués par un remboursement',
  });
</script>

<section class="card" aria-label={say('title')}>
  <header><h2>{say('title')}</h2></header>
  <ul>
    {#each products as { name, side, rejected, fee, started = [] }, i (i)}
      <li>
        <p class="wrap"><strong class="mono">{name}</strong> {#if side}<span class="soft small">{say(side)}</span>{/if}</p>
        {#if rejected}<p class="bad">{say('rejected')}</p>{/if}
        {#if fee}<p>{say(hasFailed ? 'plannedFee' : areFeesReturned ? 'returnedFee' : fee.bearer === 'PAYEE' ? 'payeesFee' : 'payersFee', { amount: money(fee.amount, fee.currency) })}</p>{/if}
        {#each started as s, j (j)}
          {const text = $derived(say(s.amount ? 'started' : 'startedAny', { amount: money(s.amount, s.currency) }))}
          <p class="wrap">
            {#if s.payment}<a href={to('/payments/' + part(s.payment))}>{text}</a>{:else}{text}{/if}
            {#if s.name !== name}<span class="mono soft">{s.name}</span>{/if}
            {#if s.code}<span class="bad">{say('failed')} {reasonOf(s.code)}</span> {adviceOf(s.code)}{/if}
          </p>
        {/each}
      </li>
    {/each}
  </ul>
</section>

<style>
  li { padding: .5rem 1rem; }
  li + li { border-top: 1px solid var(--line); }
  a { text-decoration: underline; }
</style>
