<script lang="ts">
  // Stores a file as a draft, and opens its preview.
  import { once } from '../act/once';
  import * as batches from '../api/batches';
  import { tenants } from '../api/finance';
  import { type Problem, problemOf } from '../api/problem';
  import { base64 } from '../api/reconciliations';
  import { zone } from '../format';
  import { load } from '../load.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { go, part, to } from '../route.svelte';
  import { t } from '../texts/index.svelte';
  import Columns from './Columns.svelte';

  const known = load(tenants);
  let tenant = $state('');
  $effect(() => { if (known.data?.length === 1) tenant = known.data[0].id; });
  let input: HTMLInputElement;
  let start = $state('');
  let busy = $state(false);
  let problem = $state.raw<Problem>();
  let key = once(); // sending the same form again makes no second draft
  // A file with other columns waits here for its layout.
  let waiting = $state.raw<{ fileName: string; content: string; sheet: batches.Sheet }>();

  async function upload(layout?: batches.Layout) {
    busy = true;
    let file = { fileName: waiting?.fileName ?? '', content: waiting?.content ?? '' };
    try {
      const chosen = input.files?.[0];
      if (chosen) file = { fileName: chosen.name, content: await base64(chosen) };
      const draft = await batches.upload(key, { ...file, tenantId: tenant, executeAt: start ? new Date(start).toISOString() : undefined, layout });
      go(to('/batches/' + part(draft.batchId)));
    } catch (thrown) {
      problem = problemOf(thrown);
      if (problem.violations.length) input.value = ''; // a browser cannot read a file that has changed since it was chosen
      const sheet = problem.sheet ?? (layout && waiting?.sheet);
      waiting = sheet && { ...file, sheet };
      if (sheet && !layout) problem = undefined;
    }
    busy = false;
  }
  const headings = $derived(JSON.stringify(waiting?.sheet.layout.columns?.map(c => c.heading)));
</script>

<section class="card" onchange={() => { key = once(); }}>
  <header>
    <h2>{t('batch.new')}</h2>
    <a href="/api/v1/batches/template.csv?bom=true" download="batch.csv">{t('batch.template')}</a>
  </header>
  <form onsubmit={e => { e.preventDefault(); void upload(); }} aria-label={t('batch.new')}>
    <label>
      <span>{t('run.tenant')}</span>
      <select required bind:value={tenant}>{#each known.data ?? [] as x (x.id)}<option value={x.id}>{x.id}</option>{/each}</select>
    </label>
    <label><span>{t('batch.file')}</span><input required type="file" bind:this={input} /></label>
    <label><span>{t('batch.start', { zone: zone(new Date()) })}</span><input type="datetime-local" bind:value={start} /></label>
    <button type="submit" class={{ main: !waiting }} disabled={busy}>{t(busy ? 'act.busy' : 'batch.upload')}</button>
    <p class="soft small">{t('batch.new.about')}</p>
  </form>
  {#if waiting}
    {#key headings}<Columns sheet={waiting.sheet} {tenant} file={waiting.fileName} {busy} send={upload} />{/key}
  {/if}
  {#if problem}<Trouble {problem} />{/if}
</section>

<style>
  form { display: flex; flex-wrap: wrap; align-items: end; gap: .6rem; padding: .9rem 1rem; }
  label { flex: 1 1 14rem; min-width: 0; }
  p { flex-basis: 100%; }
</style>
