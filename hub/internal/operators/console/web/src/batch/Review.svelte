<script lang="ts">
  // What an operator should know before a held batch is paid. The approver's page shows the same.
  import { type BatchPreview, warningKinds } from '../api/batches';
  import type { Amount } from '../api/types';
  import { count, money } from '../format';
  import Time from '../parts/Time.svelte';
  import { part, to } from '../route.svelte';
  import { t } from '../texts/index.svelte';
  import Notes from './Notes.svelte';
  import { coverOf, payerName, shortFloatOf, warningsOf } from './warnings';

  let { batch: b, select }: { batch: BatchPreview; select: (mark: string) => void } = $props();
  const review = $derived(b.review!);
  const sum = (a?: Amount) => (a ? money(a.amount, a.currency) : '');
  const tones = { covered: 'soft', short: 'bad', unusable: 'bad', shortWithDuplicates: 'wait', unchecked: 'wait' };
  const payees = $derived(review.payees);
  const lookedUp = $derived(payees.matching + payees.suspect + payees.unchecked);
</script>

{#snippet rows(mark: string, text: string, tone = '')}
  <li class={tone}>{text} <button type="button" class="link" aria-label={`${t('review.show')}: ${text}`} onclick={() => select(mark)}>{t('review.show')}</button></li>
{/snippet}

<section class="card" aria-label={t('review')}>
  <header>
    <h2>{t('review')}</h2>
    {#if review.rowsWithWarnings}
      <button type="button" onclick={() => select('warning')}>{t('review.warnings', { n: review.rowsWithWarnings, rows: count(review.rowsWithWarnings) })}</button>
    {:else if !warningsOf(b).length && !b.rowsAtRisk}<span class="good">{t('review.clean')}</span>{/if}
  </header>
  <ul class="wrap">
    <li>
      {t('review.payees', {
        matching: count(payees.matching), suspect: count(payees.suspect), unchecked: count(payees.unchecked), pending: count(payees.pending),
      })}
      {#if payees.close}<span class="soft">({t('review.payees.close', { n: count(payees.close) })})</span>{/if}
      {#if payees.pending}<progress value={lookedUp} max={lookedUp + payees.pending} aria-label={t('review.payees.progress')}></progress>{/if}
    </li>
    {#each warningKinds as kind (kind)}
      {const n = $derived(review.rows[kind])}
      {#if n}{@render rows(kind, t(`review.${kind}`, { rows: count(n) }), kind === 'rejected' || kind === 'payeeUnusable' ? 'bad' : 'wait')}{/if}
    {/each}
    {#each ['nameUnchecked', 'respelled'] as const as kind (kind)}
      {const n = $derived(review.rows[kind])}
      {#if n}{@render rows(kind, t(`review.${kind}`, { rows: count(n) }), 'soft')}{/if}
    {/each}
    {#if review.changesUnchecked}<li class="wait">{t('review.changesUnchecked')}</li>{/if}
    {#each review.payers as p, i (i)}
      <li class={tones[p.cover]}>{coverOf(p)}</li>
    {/each}
    {#if review.payersUnchecked}<li class="wait">{t('review.payersUnchecked', { n: count(review.payersUnchecked) })}</li>{/if}
    {#each b.totals as x, i (i)}
      {#if x.short}<li class="bad">{shortFloatOf(x)}</li>{/if}
      {#if x.floatUnchecked}<li class="soft">{t('review.floatUnchecked', { rail: x.payeeFsp })}</li>{/if}
    {/each}
  </ul>
  {#if !b.retryOf}
    <ul class="wrap">
      {#each review.payers as p, i (i)}
        {const last = $derived(p.last)}
        {#if last}
          <li>
            {t('review.last', { payer: payerName(p) })}
            <a href={to('/batches/' + part(last.batchId))}>{last.file || t('payment.batch')}</a>, <Time at={last.createdAt} />:
            {t('review.last.totals', { before: sum(last.total), now: sum(p.all) })}
            {#if !last.newPayees && !last.otherAmounts && !last.missingPayees}<strong>{t('review.last.same')}</strong>{/if}
          </li>
          {#if last.newPayees}{@render rows('newPayee', t('review.newPayee', { n: count(last.newPayees) }))}{/if}
          {#if last.otherAmounts}{@render rows('otherAmount', t('review.otherAmount', { n: count(last.otherAmounts) }))}{/if}
          {#if last.missingPayees}
            <li>
              <details open={last.missingPayees <= 5}>
                <summary>{t('review.missing', { n: count(last.missingPayees) })}</summary>
                {#each last.missing ?? [] as m, j (j)}<p class="soft">{m.payeeName ?? ''} {m.payee.partyIdentifier}, {sum(m.amount)}</p>{/each}
                {#if last.missingPayees > (last.missing?.length ?? 0)}<p class="soft">…</p>{/if}
              </details>
            </li>
          {/if}
        {:else}
          <li class={p.lastUnchecked ? 'wait' : 'soft'}>{t(p.lastUnchecked ? 'review.last.unchecked' : 'review.last.none', { payer: payerName(p) })}</li>
        {/if}
      {/each}
    </ul>
  {/if}
  {#if b.notes}<div class="notes"><Notes notes={b.notes} /></div>{/if}
</section>

<style>
  ul, .notes { display: grid; gap: .35rem; padding: .7rem 1rem; }
  ul + ul, .notes { border-top: 1px solid var(--line); }
  progress { display: block; width: 100%; height: .5rem; margin-top: .35rem; accent-color: var(--link); }
  summary { cursor: pointer; }
  details p { padding-left: 1rem; }
  .link { min-height: 1.5rem; padding: 0 .25rem; border: 0; background: none; color: var(--link); text-decoration: underline; }
</style>
