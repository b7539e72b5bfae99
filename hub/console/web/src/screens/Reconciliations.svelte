<script lang="ts">
  import { once } from '../act/once';
  import { type Problem, problemOf } from '../api/problem';
  import * as api from '../api/reconciliations';
  import { count } from '../format';
  import { load } from '../load.svelte';
  import Answer from '../parts/Answer.svelte';
  import Badge from '../parts/Badge.svelte';
  import Empty from '../parts/Empty.svelte';
  import More from '../parts/More.svelte';
  import Time from '../parts/Time.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { rows } from '../rows';
  import { go, part, route, to } from '../route.svelte';
  import { t } from '../texts/index.svelte';

  const list = load(s => api.runs(route.query.get('after') ?? '', s), () => false, 5000);
  let tenant = $state('');
  let date = $state(new Date(Date.now() - 86_400_000).toISOString().slice(0, 10));
  let files = $state<FileList>();
  let dryRun = $state(false);
  let busy = $state(false);
  let problem = $state.raw<Problem>();

  async function start(e: SubmitEvent) {
    e.preventDefault();
    busy = true;
    try {
      go(to('/reconciliations/' + part((await api.start(tenant.trim(), date, dryRun, files?.[0], once())).id)));
    } catch (thrown) { problem = problemOf(thrown); }
    busy = false;
  }
</script>

<h1 tabindex="-1">{t('reconciliations')}</h1>
<div class="stack">
  <section class="card">
    <form onsubmit={start}>
      <label><span>{t('run.tenant')}</span><input required bind:value={tenant} /></label>
      <label><span>{t('run.date')}</span><input required type="date" bind:value={date} /></label>
      <label><span>{t('run.file')}</span><input type="file" accept=".csv,.xlsx" bind:files /></label>
      <label class="row"><input type="checkbox" bind:checked={dryRun} />{t('run.dry')}</label>
      <button class="main" disabled={busy}>{t('run.start')}</button>
    </form>
    {#if problem}<Trouble {problem} />{/if}
  </section>
  <section class="card">
    <Answer of={list}>
      {#snippet children(page)}
        {#if page.items.length}
          <table class="folds" {@attach rows} aria-label={t('reconciliations')}>
            <thead><tr><th>{t('payment.state')}</th><th>{t('run.date')}</th><th>{t('run.tenant')}</th><th class="end">{t('payments')}</th><th class="end">{t('run.breaks')}</th><th class="end">{t('payment.started')}</th></tr></thead>
            <tbody>
              {#each page.items as r (r.id)}
                <tr class="leads">
                  <td><Badge kind="run" value={r.state} /></td>
                  <td><a data-lead href={to('/reconciliations/' + part(r.id))}>{r.date}</a></td>
                  <td class="wrap">{r.tenantId}</td>
                  <td class="end">{#if r.result}{count(r.result.payments)}{/if}</td>
                  <td class="end">{#if r.result}{count(r.result.breaks)}{/if}</td>
                  <td class="end soft push"><Time at={r.createdAt} /></td>
                </tr>
              {/each}
            </tbody>
          </table>
        {:else}<Empty title={t('reconciliations.none')}><p>{t('reconciliations.none.more')}</p></Empty>{/if}
        <More next={page.next} />
      {/snippet}
    </Answer>
  </section>
</div>

<style>
  form { display: flex; flex-wrap: wrap; align-items: end; gap: .75rem 1rem; padding: .9rem 1rem; }
  label { max-width: 100%; }
</style>
