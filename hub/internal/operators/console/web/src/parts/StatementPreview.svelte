<script lang="ts">
  // A dry run of a file with its layout: how many rows match, and whether the balances agree.
  import { onDestroy } from 'svelte';
  import { once } from '../act/once';
  import { type Problem, problemOf } from '../api/problem';
  import * as api from '../api/reconciliations';
  import { count } from '../format';
  import { t } from '../texts/index.svelte';
  import Said from './Said.svelte';
  import StatementRows from './StatementRows.svelte';
  import Trouble from './Trouble.svelte';

  let { tenant, date, file, layout }: { tenant: string; date: string; file: File; layout: api.Layout } = $props();
  const leaving = new AbortController();
  const inputs = $derived(JSON.stringify([tenant, date, layout]));
  let last = $state.raw<{ inputs: string; run?: api.Run; problem?: Problem }>();
  const shown = $derived(last?.inputs === inputs ? last : undefined);
  let busy = $state(false);
  onDestroy(() => leaving.abort());

  async function preview() {
    const tried = inputs;
    busy = true;
    try {
      last = { inputs: tried, run: await api.follow(await api.start(tenant, date, true, file, layout, once()), leaving.signal) };
    } catch (thrown) { last = { inputs: tried, problem: problemOf(thrown) }; }
    busy = false;
  }

  function verdictOn({ breaksByKind, statement }: NonNullable<api.Run['result']>) {
    if (breaksByKind['wrong-total'] || breaksByKind['balance-gap']) return 'differ';
    return statement?.balances.length ? 'agree' : 'none';
  }
</script>

<div class="preview">
  <button type="button" disabled={busy} onclick={preview}>{t('layout.preview')}</button>
  {#if shown?.problem}<Trouble problem={shown.problem} />{/if}
  {#if shown?.run?.error}<div class="bad wrap" role="alert"><Said lead="said.bad" text={shown.run.error} /></div>{/if}
  {#if shown?.run?.result?.statement}
    {const s = $derived(shown.run.result.statement)}
    <p role="status"><strong>{t('layout.matches', { matched: count(s.matched), rows: count(s.rows) })}</strong> {t(`layout.balances.${verdictOn(shown.run.result)}`)}</p>
    <StatementRows statement={s} />
  {/if}
</div>

<style>
  .preview { display: grid; grid-template-columns: minmax(0, 1fr); gap: .6rem; margin-top: .6rem; }
  button { justify-self: start; }
</style>
