<script lang="ts">
  // Stores a file as a draft, and opens its preview.
  import { once } from '../act/once';
  import * as batches from '../api/batches';
  import { tenants } from '../api/finance';
  import { type Problem, problemOf } from '../api/problem';
  import { zone } from '../format';
  import { load } from '../load.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { go, part, to } from '../route.svelte';
  import { t } from '../texts/index.svelte';

  const known = load(tenants);
  let tenant = $state('');
  $effect(() => { if (known.data?.length === 1) tenant = known.data[0].id; });
  let input: HTMLInputElement;
  let start = $state('');
  let busy = $state(false);
  let problem = $state.raw<Problem>();
  let key = once(); // sending the same form again makes no second draft

  async function submit(e: SubmitEvent) {
    e.preventDefault();
    busy = true;
    try {
      go(to('/batches/' + part(await batches.upload(key, tenant, input.files![0], start ? new Date(start) : undefined))));
    } catch (thrown) {
      problem = problemOf(thrown);
      if (problem.violations.length) input.value = ''; // a browser cannot read a file that has changed since it was chosen
    }
    busy = false;
  }
</script>

<section class="card">
  <header>
    <h2>{t('batch.new')}</h2>
    <a href="/api/v1/batches/template.csv?bom=true" download="batch.csv">{t('batch.template')}</a>
  </header>
  <form onsubmit={submit} onchange={() => { key = once(); }} aria-label={t('batch.new')}>
    <label>
      <span>{t('run.tenant')}</span>
      <select required bind:value={tenant}>{#each known.data ?? [] as x (x.id)}<option value={x.id}>{x.id}</option>{/each}</select>
    </label>
    <label><span>{t('batch.file')}</span><input required type="file" bind:this={input} /></label>
    <label><span>{t('batch.start', { zone: zone(new Date()) })}</span><input type="datetime-local" bind:value={start} /></label>
    <button type="submit" class="main" disabled={busy}>{t(busy ? 'act.busy' : 'batch.upload')}</button>
    <p class="soft small">{t('batch.new.about')}</p>
  </form>
  {#if problem}<Trouble {problem} />{/if}
</section>

<style>
  form { display: flex; flex-wrap: wrap; align-items: end; gap: .6rem; padding: .9rem 1rem; }
  label { flex: 1 1 14rem; min-width: 0; }
  p { flex-basis: 100%; }
</style>
