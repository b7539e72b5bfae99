<script lang="ts">
  import { answer } from '../act/acts';
  import { signDay } from '../act/finance';
  import * as finance from '../api/finance';
  import { money, place } from '../format';
  import { load } from '../load.svelte';
  import ActButton from '../parts/ActButton.svelte';
  import Answer from '../parts/Answer.svelte';
  import Badge from '../parts/Badge.svelte';
  import DayFigures from '../parts/DayFigures.svelte';
  import Said from '../parts/Said.svelte';
  import Time from '../parts/Time.svelte';
  import { part, to } from '../route.svelte';
  import { named, t } from '../texts/index.svelte';

  let { tenant, date }: { tenant: string; date: string } = $props();
  const day = load(s => finance.day(tenant, date, s), c => !!c.actions, 5000);
  const path = $derived(finance.dayPath(tenant, date));
</script>

<Answer of={day} lines={12}>
  {#snippet children(d)}
    <div class="stack">
      <header class="head">
        <div>
          <p class="small"><a href={to('/days', { tenant })}>{t('days')}</a></p>
          <h1 tabindex="-1">{d.tenantId}, {d.date} <span class="soft">{d.timeZone}</span></h1>
          <p class="row"><Badge kind="day" value={d.state} /><span class="soft">
            {#if d.signature}<a href={to('/actions/' + part(d.signature.actionId))}>{t('day.signatures', { first: d.signature.preparedBy, second: d.signature.signedBy })}</a> ·
            {:else if d.pending}{t('day.pending', { name: d.pending.action.by })} ·{/if}
            {t('day.read')} <a href={to('/reconciliations/' + part(d.reconciliationId))}><Time at={d.readAt} absolute /></a></span></p>
        </div>
        <div class="row">
          <a class="button" href="{path}/positions.csv?bom=true" download="{tenant}-{date}-positions.csv">{t('day.csv')}</a>
          <a class="button" href="{path}/journal.csv?bom=true" download="{tenant}-{date}-journal.csv">{t('day.journal.csv')}</a>
          <a class="button" href="{path}/close.xlsx" download="{tenant}-{date}.xlsx">{t('day.xlsx')}</a>
          {#if d.pending}
            {const pending = $derived(d.pending)}
            <ActButton act={answer(pending, false)} done={day.again}>{t('act.refuse')}</ActButton>
            <ActButton class="main" act={{ ...answer(pending, true), title: 'day.countersign.title', button: 'day.countersign' }} done={day.again}>{t('day.countersign')}</ActButton>
          {:else if !d.signature}<ActButton class="main" disabled={!!d.obstacle} act={signDay(d)} done={day.again}>{t('day.sign')}</ActButton>{/if}
        </div>
      </header>

      {#if (d.obstacle && !d.pending) || d.openBreaks || d.withoutStatement.length || d.warnings.length || d.readAt < d.endsAt}
        <ul class="notes" aria-label={t('needs')}>
          {#if d.obstacle && !d.pending}<li><strong>{t('day.obstacle')}</strong> <Said text={d.obstacle} /></li>{/if}
          {#if d.openBreaks}<li><a href={to('/breaks', { tenant })}>{t(d.state === 'DRAFT' ? 'day.breaks' : 'day.breaks.then', { n: d.openBreaks })}</a></li>{/if}
          {#each d.withoutStatement as rail (rail)}<li>{t('day.unreconciled', { place: place(rail) })}</li>{/each}
          {#if d.readAt < d.endsAt}<li>{t('day.early')}</li>{/if}
          {#each d.warnings as warning, i (i)}<li class="wrap"><Said lead="said.wait" text={warning} /></li>{/each}
        </ul>
      {/if}

      {#if d.changes.length}
        <section class="card"><header><h2>{t('day.changes')}</h2><span class="soft small">{t('day.changes.more')}</span></header>
          <div class="scroll"><table class="folds" aria-label={t('day.changes')}>
            <thead><tr><th>{t('day.place')}</th><th>{t('action.what')}</th><th class="end">{t('payment.amount')}</th><th class="end">{t('day.booked')}</th></tr></thead>
            <tbody>{#each d.changes as c, i (i)}
              <tr><td>{place(c.place)}</td><td>{named('position', c.category)}</td><td class="end">{money(c.amount, c.currency)}</td>
                <td class="end wide" data-label={t('day.booked')}>{#if c.bookedOn}<a href={to(`/days/${part(tenant)}/${c.bookedOn}`)}>{c.bookedOn}</a>{:else}<span class="soft">{t('day.booked.next')}</span>{/if}</td></tr>
            {/each}</tbody>
          </table></div>
        </section>
      {/if}

      <DayFigures day={d} />

      {#if d.journal.length}
        <section class="card"><details><summary>{t('day.journal')} <span class="count">{d.journal.length}</span></summary>
          <div class="scroll"><table aria-label={t('day.journal')}>
            <thead><tr><th>{t('accounts.account')}</th><th>{t('day.memo')}</th><th class="end">{t('day.debit')}</th><th class="end">{t('day.credit')}</th></tr></thead>
            <tbody>{#each d.journal as l, i (i)}<tr><td class="mono">{l.ledgerAccount}</td><td>{l.adjusts ? t('day.memo.adjusts', { date: l.adjusts }) + ' ' : ''}{named('position', l.category ?? '', l.memo)}{l.grant ? ` (${l.grant})` : ''}</td><td class="end">{money(l.debit, l.currency)}</td><td class="end">{money(l.credit, l.currency)}</td></tr>{/each}</tbody>
          </table></div>
        </details></section>
      {/if}
    </div>
  {/snippet}
</Answer>

<style>
  .head { display: flex; justify-content: space-between; align-items: end; gap: 1rem; flex-wrap: wrap; }
  .head p { margin-top: .3rem; }
  h1 span { font-weight: 400; font-size: var(--l); letter-spacing: 0; }
  .notes { display: grid; gap: .25rem; padding: .7rem 1rem; border-radius: var(--round); background: var(--wait-back); }
  .notes li::first-letter { text-transform: uppercase; }
  .notes a { text-decoration: underline; }
  h2 { font-size: var(--m); color: var(--text); }
  summary { padding: .7rem 1rem; cursor: pointer; font-weight: 650; }
</style>
