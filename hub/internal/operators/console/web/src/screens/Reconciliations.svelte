<script lang="ts">
  import { once } from '../act/once';
  import { may } from '../api/access.svelte';
  import * as finance from '../api/finance';
  import { type Problem, problemOf } from '../api/problem';
  import * as api from '../api/reconciliations';
  import { count } from '../format';
  import { load } from '../load.svelte';
  import Answer from '../parts/Answer.svelte';
  import Badge from '../parts/Badge.svelte';
  import Empty from '../parts/Empty.svelte';
  import More from '../parts/More.svelte';
  import StatementCells from '../parts/StatementCells.svelte';
  import StatementPreview from '../parts/StatementPreview.svelte';
  import Time from '../parts/Time.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { rows } from '../rows';
  import { go, part, route, to } from '../route.svelte';
  import { t } from '../texts/index.svelte';

  const list = load(s => api.runs(route.query.get('after') ?? '', s), () => false, 5000);
  const tenants = load(finance.tenants);
  let layout = $state(api.emptyLayout());
  let tenant = $state(route.query.get('tenant') ?? '');
  let date = $state(new Date(Date.now() - 86_400_000).toISOString().slice(0, 10));
  let files = $state<FileList>();
  let dryRun = $state(false);
  let busy = $state(false);
  let problem = $state.raw<Problem>();
  let sample = $state.raw<api.Sample>();

  $effect(() => {
    const file = files?.[0], id = tenant.trim();
    sample = undefined;
    if (!file || !tenants.data?.some(x => x.id === id)) return;
    api.sample(id, file).then(found => { if (file === files?.[0]) sample = found; }, thrown => { problem = problemOf(thrown); });
  });

  function forgetLayout() {
    const { currency, rail, account, window, replace } = layout;
    layout = { ...api.emptyLayout(), currency, rail, account, window, replace };
  }

  /** A layout is saved by its headings, so it gets the recognised ones unless the user has chosen any. */
  function nameLayout() {
    const table = sample?.table;
    if (!table) return;
    if (!Object.keys(layout.columns).length) layout.columns = api.columnsOf(table, table.headerLine, table.positions);
    layout.saveAs ||= files?.[0].name ?? '';
  }

  async function start(e: SubmitEvent) {
    e.preventDefault();
    busy = true;
    try {
      go(to('/reconciliations/' + part((await api.start(tenant.trim(), date, dryRun, files?.[0], layout, once())).id)));
    } catch (thrown) { problem = problemOf(thrown); }
    busy = false;
  }
</script>

<h1 tabindex="-1">{t('reconciliations')}</h1>
<div class="stack">
  <section class="card" hidden={!may('POST /api/v1/reconciliations')}>
    <form onsubmit={start}>
      <label><span>{t('run.tenant')}</span><input required list="tenants" bind:value={tenant} /></label>
      <datalist id="tenants">{#each tenants.data ?? [] as x (x.id)}<option value={x.id}></option>{/each}</datalist>
      <label><span>{t('run.date')}</span><input required type="date" bind:value={date} /></label>
      <label><span>{t('run.file')}</span><input type="file" bind:files onchange={forgetLayout} /></label>
      <label class="row"><input type="checkbox" bind:checked={dryRun} />{t('run.dry')}</label>
      <button class="main" disabled={busy}>{t('run.start')}</button>
      {#if files?.length}
        <details open={!!sample?.problem}><summary>{t('layout')}</summary>
          <p class="soft small">{t(sample?.problem && sample.table ? 'layout.ask' : 'layout.about')}</p>
          {#if sample?.table}
            {#if sample.columns?.direction}<p class="soft small">{t('layout.ask.marks')}</p>{/if}
            <StatementCells table={sample.table} bind:layout changed={nameLayout} />
          {/if}
          <div class="fields">
            <label><span>{t('layout.reference')}</span><input bind:value={layout.reference} placeholder={'IMPS-{ref}-*'} oninput={nameLayout} /></label>
            <label><span>{t('layout.end')}</span><input bind:value={layout.end} oninput={nameLayout} /></label>
            {#each ['out', 'in'] as const as name (name)}<label><span>{t(`layout.marks.${name}`)}</span><input bind:value={layout[name]} oninput={nameLayout} /></label>{/each}
            <label><span>{t('layout.dateOrder')}</span><select bind:value={layout.dateOrder}>
              <option value="">{t('layout.dateOrder.any')}</option><option value="dmy">31/12/2026</option><option value="mdy">12/31/2026</option>
            </select></label>
            {#each ['currency', 'rail', 'account', 'window', 'saveAs'] as const as name (name)}<label><span>{t(`layout.${name}`)}</span><input bind:value={layout[name]} /></label>{/each}
          </div>
          <label class="row replace"><input type="checkbox" bind:checked={layout.replace} />{t('layout.replace')}</label>
          {#key files[0]}<StatementPreview tenant={tenant.trim()} {date} file={files[0]} {layout} />{/key}
        </details>
      {/if}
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
                  <td><Badge kind="run" value={api.standing(r)} /></td>
                  <td><a data-lead href={to('/reconciliations/' + part(r.id))}>{r.date}</a></td>
                  <td class="wrap">{r.tenantId}{#if r.statement?.name}{' '}<span class="soft small">{r.statement.name}</span>{:else if r.withdraws}{' '}<span class="soft small">{t('action.kind.withdraw-statement')}</span>{/if}</td>
                  <td class="end" data-label={t('payments')}>{#if r.result}{count(r.result.payments)}{/if}</td>
                  <td class="end" data-label={t('run.breaks')}>{#if r.result}{count(r.result.breaks)}{/if}</td>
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
  details { flex-basis: 100%; min-width: 0; }
  select { min-width: 8rem; }
  .replace { margin-top: .6rem; }
  summary { cursor: pointer; }
  .fields { display: grid; grid-template-columns: repeat(auto-fill, minmax(12rem, 1fr)); gap: .6rem 1rem; margin-top: .6rem; }
  label { max-width: 100%; }
</style>
