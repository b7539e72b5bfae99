<script lang="ts">
  import type { PaymentRecord } from '../api/types';
  import { clock, exact } from '../format';
  import { named, t } from '../texts/index.svelte';

  let { record }: { record: PaymentRecord } = $props();
  const stepPrefix = 'payhub.payment.';
  const name = (e: PaymentRecord['journal'][number]) => {
    if (e.kind === 'STEP') return e.name?.replace(stepPrefix, '');
    return e.kind === 'RESTORED' ? exact(Number(e.name)) : e.name;
  };
  const data = (variables: unknown) => (variables && Object.keys(variables).length ? JSON.stringify(variables) : '');
</script>

<section class="card">
  <details class="technical">
    <summary>{t('journal')} <span class="count">{record.journal.length}</span></summary>
    {#if record.journal.length}
      <table class="folds" aria-label={t('journal')}>
        <thead><tr><th>#</th><th>{t('journal.time')}</th><th>{t('journal.entry')}</th><th>{t('journal.data')}</th></tr></thead>
        <tbody>{#each record.journal as e (e.sequence)}
          <tr>
            <td class="soft">{e.sequence}</td>
            <td class="soft" title={exact(Date.parse(e.at))}>{clock(Date.parse(e.at))}</td>
            <td class="entry wrap"><strong>{named('journal', e.kind)}</strong> {name(e) ?? ''}{#if e.ref}{' '}<span class="soft">{t('journal.ref', { n: e.ref })}</span>{/if}</td>
            <td class="wide small"><code class="wrap">{data(e.variables)}</code></td>
          </tr>
        {/each}</tbody>
      </table>
    {:else}<p class="soft">{t(record.incomplete ? 'record.incomplete' : 'journal.none')}</p>{/if}
  </details>
</section>

<style>
  summary { padding: .8rem 1rem; cursor: pointer; font-weight: 600; }
  p { padding: 0 1rem .9rem; }
  .entry { min-width: 20rem; }
</style>
