<script lang="ts">
  // Corrects failed rows, and makes a draft of them.
  import { may, pageTenants } from '../api/access.svelte';
  import * as batches from '../api/batches';
  import { type Problem, problemOf } from '../api/problem';
  import { money } from '../format';
  import { load } from '../load.svelte';
  import Answer from '../parts/Answer.svelte';
  import Said from '../parts/Said.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { reasonOf } from '../reasons';
  import { go, part, to } from '../route.svelte';
  import { t } from '../texts/index.svelte';
  import Pages from './Pages.svelte';

  let { id, failed }: { id: string; failed: number } = $props();
  const tenants = pageTenants();
  const mayRetry = $derived(may(`POST ${batches.at(id)}/retry`, tenants()));
  let page = $state(1);
  let busy = $state(false);
  let problem = $state.raw<Problem>();
  const known = $derived(failed); // the batch is renewed with each poll, and this number is not
  const list = load(s => { void known; return batches.failedRows(id, page, s); });
  const edits = $state<Record<number, Partial<batches.Correction>>>({});
  const omitted = $state<Record<number, boolean>>({});
  // A row that is not void is retried only if the operator selects it.
  const isOmitted = (r: batches.FailedRow): boolean => omitted[r.row] ?? r.outcome !== 'void';
  const selected = $derived((list.data?.rows ?? []).filter(r => !r.retriedBy && !isOmitted(r)).map(r => ({ ...edits[r.row], row: r.row })));

  const fieldsOf = (r: batches.FailedRow) =>
    ([['payeeId', r.payee.partyIdentifier], ['payeeName', r.payeeName], ['bankCode', r.bankCode]] as const).filter(([, value]) => value);

  async function retry(rows?: batches.Correction[]) {
    busy = true;
    try {
      go(to('/batches/' + part((await batches.retry(id, rows)).batchId)));
    } catch (thrown) {
      problem = problemOf(thrown);
      list.again(); // another operator may have retried some of them
    }
    busy = false;
  }
</script>

<section class="card">
  <header><h2>{t('batch.failedRows')}</h2><Pages bind:page pages={list.data?.pages ?? 0} /></header>
  <Answer of={list} lines={2}>
    {#snippet children({ rows, pages })}
      <form onsubmit={e => { e.preventDefault(); void retry(selected); }} aria-label={t('batch.failedRows')}>
        {#each rows as r (r.row)}
          <div class="row">
            {#if !r.retriedBy && mayRetry}
              <input type="checkbox" aria-label={t('batch.retry.row', { row: r.row })} bind:checked={() => !isOmitted(r), on => { omitted[r.row] = !on; }} />
            {/if}
            <p class="wrap">
              <a href={to('/payments/' + part(r.transactionId))}>{t('batch.row')} {r.row}: {money(r.amount.amount, r.amount.currency)}</a><br />
              <span class="soft small">{#if r.code}{reasonOf(r.code)}{:else}<Said text={r.reason} />{/if}</span>
              {#if r.outcome !== 'void'}<br /><span class="wait small">{t(`batch.outcome.${r.outcome}`)}</span>{/if}
              {#if r.skippedBy}<br /><a class="wait small" href={to('/batches/' + part(r.skippedBy))}>{t('batch.retry.skipped')}</a>{/if}
            </p>
            {#if r.retriedBy}
              <a href={to('/batches/' + part(r.retriedBy))}>{t('batch.retried')}</a>
            {:else if mayRetry}
              {#each fieldsOf(r) as [name, value] (name)}
                <label>
                  <span>{t(`batch.${name}`)}</span>
                  <input type="text" required disabled={isOmitted(r)} autocomplete="off" spellcheck="false"
                    bind:value={() => edits[r.row]?.[name] ?? value, typed => { edits[r.row] = { ...edits[r.row], [name]: typed }; }} />
                </label>
              {/each}
            {/if}
          </div>
        {/each}
        {#if problem}<Trouble {problem} />{/if}
        {#if mayRetry && rows.some(r => !r.retriedBy)}
          <div class="row">
            <p class="soft">{t('batch.failedRows.about')}</p>
            {#if pages > 1}<button type="button" disabled={busy} onclick={() => retry()}>{t('batch.retry.all')}</button>{/if}
            <button type="submit" class="main" disabled={busy || !selected.length}>{t('batch.retry.selected')}</button>
          </div>
        {/if}
      </form>
    {/snippet}
  </Answer>
</section>

<style>
  .row { padding: .6rem 1rem; gap: .5rem .75rem; }
  .row + .row { border-top: 1px solid var(--line); }
  p { flex: 3 1 16rem; }
  label { flex: 1 1 8rem; }
</style>
