<script lang="ts">
  // The effect to which an approval is bound, as terms of a description list.
  import type { Schemas } from '../api/types';
  import { money } from '../format';
  import { part, to } from '../route.svelte';
  import { named, t } from '../texts/index.svelte';

  let { effect: typed }: { effect: Schemas['Effect'] } = $props();

  function nameOf({ role, tenantId, rail, account, holder }: Schemas['EffectParty']): string {
    const name = [account, holder].filter(Boolean).join(', ') || (role ? named('legs.role', role) : '');
    const place = [tenantId, rail].filter(Boolean).join('/');
    return name && place ? `${name} (${place})` : name || place || '–';
  }
</script>

{#if typed.movements?.length}
  <dt>{t('effect.movements')}</dt>
  <dd class="wrap">
    {#each typed.movements as m, i (i)}
      <p>{t('effect.movement', { amount: money(m.amount.amount, m.amount.currency), from: nameOf(m.from), to: nameOf(m.to) })}</p>
    {/each}
  </dd>
{/if}
{#if typed.warnings?.length}
  <dt>{t('effect.risks')}</dt>
  <dd class="wrap">
    {#each typed.warnings as w, i (i)}
      {@const facts = [w.count, money(w.amount?.amount, w.amount?.currency), w.reference].filter(Boolean).join(', ')}
      <p class="wait">
        {named('warning', w.code)}{facts && ` (${facts})`}
        {#if w.transactionId}<a href={to('/payments/' + part(w.transactionId))}>{t('payment.show')}</a>{/if}
      </p>
    {/each}
  </dd>
{/if}
{#if typed.attempts?.length}<dt>{t('effect.attempts')}</dt><dd class="mono wrap">{typed.attempts.join(', ')}</dd>{/if}

<style>
  a { text-decoration: underline; }
</style>
