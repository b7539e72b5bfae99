<script lang="ts">
  // The latest submissions. A hub without any shows nothing.
  import { pathOf, submissions } from '../api/submissions';
  import { count, money } from '../format';
  import { load } from '../load.svelte';
  import { to } from '../route.svelte';
  import { t } from '../texts/index.svelte';
  import Badge from './Badge.svelte';
  import Time from './Time.svelte';

  const list = load(submissions, c => !!c.actions, 5000);
</script>

{#if list.data?.items.length}
  <section class="card">
    <header><h2>{t('submissions')}</h2></header>
    <table class="folds" aria-label={t('submissions')}>
      <thead>
        <tr>
          <th>{t('submission')}</th><th>{t('rail.state')}</th><th class="end">{t('submission.count')}</th>
          <th class="end">{t('payment.amount')}</th><th>{t('submission.opened')}</th>
        </tr>
      </thead>
      <tbody>
        {#each list.data.items as s (s.id)}
          <tr>
            <td class="wide wrap"><a class="mono" href={to(pathOf(s))}>{s.id}</a> <span class="soft small">{s.tenantId}/{s.rail}</span></td>
            <td><Badge kind="submission" value={s.state} /></td>
            <td class="end">{count(s.count)}</td>
            <td class="end">{s.total ? money(s.total.amount, s.total.currency) : '–'}</td>
            <td><Time at={Date.parse(s.openedAt)} /></td>
          </tr>
        {/each}
      </tbody>
    </table>
  </section>
{/if}
