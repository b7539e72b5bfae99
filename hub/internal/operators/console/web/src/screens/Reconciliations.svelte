<script lang="ts">
  import { onDestroy } from 'svelte';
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
  import Said from '../parts/Said.svelte';
  import StatementCells from '../parts/StatementCells.svelte';
  import StatementLayout from '../parts/StatementLayout.svelte';
  import StatementPreview from '../parts/StatementPreview.svelte';
  import Time from '../parts/Time.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { rows } from '../rows';
  import { go, part, route, to } from '../route.svelte';
  import { t } from '../texts/index.svelte';

  const list = load(s => api.runs(route.query.get('after') ?? '', s), () => false, 5000);
  const tenants = load(finance.tenants);
  let layout = $state(api.layoutOf());
  let tenant = $state(route.query.get('tenant') ?? '');
  let date = $state(new Date(Date.now() - 86_400_000).toISOString().slice(0, 10));
  let files = $state<FileList>();
  let dryRun = $state(false);
  let busy = $state(false);
  let problem = $state.raw<Problem>();
  let sample = $state.raw<api.Sample>();

  let saved = $state.raw<api.Saved[]>([]);
  let failure = $state('');
  let open = $state(false);
  /** The layout whose deletion waits for a second click. */
  let deleting = $state('');
  /** Whether the form has a saved layout, or the user's own, so that no other replaces it. */
  let isChosen = false;
  const known = $derived(tenants.data?.some(x => x.id === tenant.trim()) ? tenant.trim() : '');
  const leaving = new AbortController();
  onDestroy(() => leaving.abort());
  const fail = (thrown: unknown) => { problem = problemOf(thrown); };

  async function listLayouts(id: string) {
    const found = id ? await api.layouts(id) : [];
    if (id === known) saved = found;
  }
  $effect(() => { listLayouts(known).catch(fail); });

  $effect(() => {
    const file = files?.[0], id = known, day = date, stated = $state.snapshot(layout);
    if (!file || !id) return;
    let isCurrent = true;
    const timer = setTimeout(() => api.sample(id, day, file, stated).then(found => {
      if (!isCurrent) return;
      [sample, problem] = [found, undefined];
      open ||= !!found.problem;
      const fitting = saved.find(other => other.saveAs === found.layout);
      if (fitting && !isChosen) choose(fitting);
    }, thrown => { if (isCurrent) fail(thrown); }), 250);
    return () => { isCurrent = false; clearTimeout(timer); };
  });

  function choose(chosen: api.Saved) {
    const { currency, rail, account, window, replace } = layout;
    layout = { ...api.layoutOf({ currency, rail, ...chosen }), account, window, replace };
    isChosen = true;
  }

  /** Another file gets an empty form, unless the user has begun with a saved layout. */
  function forgetLayout() {
    const { currency, rail, account, window, replace, saveAs } = layout;
    if (sample || !isChosen) {
      const wasSaved = saved.some(other => other.saveAs === saveAs);
      layout = { ...api.layoutOf(wasSaved ? {} : { currency, rail }), account, window, replace };
      [isChosen, open] = [false, false];
    }
    [sample, failure] = [undefined, ''];
  }

  async function remove(name: string) {
    if (deleting !== name) { deleting = name; return; }
    deleting = '';
    await api.deleteLayout(known, name);
    if (layout.saveAs === name) layout = api.layoutOf();
    await listLayouts(known);
  }

  /** A layout is saved by its headings, so it gets the recognised ones unless the user has chosen any. */
  function nameLayout() {
    const table = sample?.table;
    if (!table) return;
    isChosen = true;
    if (!Object.keys(layout.columns).length) layout.columns = api.columnsOf(table, table.headerLine, table.positions);
    layout.saveAs ||= files?.[0].name ?? '';
  }

  async function start(e: SubmitEvent) {
    e.preventDefault();
    busy = true;
    try {
      let run = await api.start(tenant.trim(), date, dryRun, files?.[0], layout, once());
      // The form stays until its file has been read, so that a layout can be corrected.
      if (files?.length) run = await api.follow(run, leaving.signal, r => r.phase === 'books' || r.phase === 'comparing');
      failure = files?.length && !run.held ? run.error ?? '' : '';
      if (!failure) go(to('/reconciliations/' + part(run.id)));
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
      {#if files?.length || open}
        <details bind:open><summary>{t('layout')}</summary>
          <p class="soft small">{t(sample?.problem && sample.table ? 'layout.ask' : 'layout.about')}</p>
          {#if sample?.problem && sample.problem !== failure}<div class="wait wrap" role="status"><Said lead="said.wait" text={sample.problem} /></div>{/if}
          {#if sample?.table}
            {#if sample.columns?.direction}<p class="soft small">{t('layout.ask.marks')}</p>{/if}
            <StatementCells table={sample.table} read={sample.read} bind:layout changed={nameLayout} />
          {/if}
          <StatementLayout bind:layout changed={nameLayout} />
          <label class="row replace"><input type="checkbox" bind:checked={layout.replace} />{t('layout.replace')}</label>
          {#if files?.length}{#key files[0]}<StatementPreview tenant={tenant.trim()} {date} file={files[0]} {layout} />{/key}{/if}
        </details>
      {/if}
    </form>
    {#if failure}<div class="pad bad wrap" role="alert"><Said lead="said.statement" text={failure} /></div>{/if}
    {#if problem}<Trouble {problem} />{/if}
  </section>
  {#if saved.length}
    <section class="card">
      <header><h2>{t('layouts')}</h2><span class="soft small">{t('layouts.hint')}</span></header>
      <div class="scroll"><table aria-label={t('layouts')}><tbody>
        {#each saved as one (one.saveAs)}
          <tr>
            <td class="wrap">{one.saveAs}</td><td>{one.rail}</td><td>{one.currency}</td>
            <td class="end">{#if may('POST /api/v1/reconciliations')}
              <button onclick={() => { choose(one); open = true; }}>{t('layouts.edit')}</button>
              <button onclick={() => remove(one.saveAs ?? '').catch(fail)}>{t(deleting === one.saveAs ? 'layouts.delete.sure' : 'layouts.delete')}</button>
            {/if}</td>
          </tr>
        {/each}
      </tbody></table></div>
    </section>
  {/if}
  <section class="card">
    <Answer of={list}>
      {#snippet children(page)}
        {#if page.items.length}
          <table class="folds" {@attach rows} aria-label={t('reconciliations')}>
            <thead><tr><th>{t('payment.state')}</th><th>{t('run.date')}</th><th>{t('run.tenant')}</th><th class="end">{t('payments')}</th><th class="end">{t('run.breaks')}</th><th class="end">{t('payment.started')}</th></tr></thead>
            <tbody>
              {#each page.items as r (r.id)}
                <tr class="leads">
                  <td>{#if r.dryRun}<span class="soft">{t('run.preview')}</span>{:else}<Badge kind="run" value={api.standing(r)} />{/if}</td>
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
  .replace { margin-top: .6rem; }
  summary { cursor: pointer; }
  label { max-width: 100%; }
</style>
