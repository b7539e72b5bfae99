<script lang="ts">
  // The one form of every preview and approval: what will happen, what will move, and each risk.
  import type { Explanation } from '../act/explain';
  import { part, to } from '../route.svelte';
  import { t } from '../texts/index.svelte';
  import Technical from './Technical.svelte';

  /** further are risks that the effect itself does not have. */
  let { of, further = [] }: { of: Explanation; further?: string[] } = $props();
  const risks: Explanation['risks'] = $derived([...of.risks, ...further.map(text => ({ text }))]);
</script>

<div class="explanation">
  {#if of.outcome}<p class={['wrap outcome', { bad: of.blocks }]}><strong>{of.outcome}</strong></p>{/if}
  {#each of.notes as note, i (i)}<p class="wrap">{note}</p>{/each}
  {#if of.movements.length}
    <table>
      <caption>{of.caption}</caption>
      <thead><tr><th>{t('effect.from')}</th><th>{t('effect.to')}</th><th class="end">{t('payment.amount')}</th></tr></thead>
      <tbody>
        {#each of.movements as m, i (i)}
          <tr>
            {#each [m.from, m.to] as side, k (k)}<td class="wrap">{side.name} <div class="soft small">{side.detail}</div></td>{/each}
            <td class="end amount">{m.amount}</td>
          </tr>
        {/each}
      </tbody>
      {#if of.total}<tfoot><tr><th scope="row" colspan="2">{t('effect.total')}</th><td class="end amount">{of.total}</td></tr></tfoot>{/if}
    </table>
  {/if}
  {#if risks.length}
    <ul aria-label={t('effect.risks')}>
      {#each risks as risk, i (i)}
        <li class="wrap">{risk.text} {#if risk.transactionId}<a href={to('/payments/' + part(risk.transactionId))}>{t('payment.show')}</a>{/if}</li>
      {/each}
    </ul>
  {/if}
  <Technical texts={of.technical} />
</div>

<style>
  .explanation { display: grid; gap: .5rem; grid-template-columns: minmax(0, 1fr); }
  .outcome { white-space: pre-line; }
  table { max-width: 44rem; background: var(--card); border: 1px solid var(--line); }
  caption { padding-bottom: .2rem; text-align: left; font-size: var(--s); color: var(--soft); }
  th, td, th:first-child, td:first-child, th:last-child, td:last-child { padding: .3rem .5rem; }
  tfoot tr { border-top: 1px solid var(--edge); }
  .amount { font-weight: 600; white-space: nowrap; }
  ul { display: grid; gap: .25rem; }
  li { padding-left: .6rem; border-left: 3px solid var(--wait); }
  a { text-decoration: underline; }
</style>
