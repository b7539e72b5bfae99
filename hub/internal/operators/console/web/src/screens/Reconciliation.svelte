<script lang="ts">
  import { changeStatement } from '../act/statements';
  import * as payhub from '../api/payhub';
  import * as api from '../api/reconciliations';
  import type { List } from '../api/types';
  import { amount, count, money, place } from '../format';
  import { load } from '../load.svelte';
  import ActButton from '../parts/ActButton.svelte';
  import ActionRows from '../parts/ActionRows.svelte';
  import Answer from '../parts/Answer.svelte';
  import Badge from '../parts/Badge.svelte';
  import More from '../parts/More.svelte';
  import Said from '../parts/Said.svelte';
  import StatementHold from '../parts/StatementHold.svelte';
  import StatementRows from '../parts/StatementRows.svelte';
  import Time from '../parts/Time.svelte';
  import { part, route, to } from '../route.svelte';
  import { named, t } from '../texts/index.svelte';

  let { id }: { id: string } = $props();
  const run = load(s => api.run(id, s), () => false, 2000);
  const actions = load(s => payhub.actions({ target: id }, s), c => !!c.actions, 5000);
  const pending = $derived(actions.data?.items.some(a => a.state === 'WAITING' || a.state === 'RUNNING') ?? false);
  const found = $derived(run.data?.result?.breaks ?? 0);
  const breaks = load(s => (found ? api.breaks(id, route.query.get('after') ?? '', s) : Promise.resolve<List<api.Break>>({ items: [] })), c => !!c.actions, 10_000);
</script>

<Answer of={run}>
  {#snippet children(r)}
    <div class="stack">
      <header class="head">
        <div>
          <p class="small"><a href={to('/reconciliations')}>{t('reconciliations')}</a></p>
          <h1 tabindex="-1">{r.tenantId}, {r.date} ({r.timeZone})</h1>
          <p class="row soft"><Badge kind="run" value={api.standing(r)} /><span>{t(r.dryRun ? 'run.by.dry' : 'run.by', { name: r.by })}, <Time at={r.createdAt} />{#if r.statement?.name}, {r.statement.name}{/if}</span></p>
        </div>
        {#if r.result}
          <div class="row">
            <a class="button" href={api.report(id)} download="reconciliation.csv">{t('run.report')}</a>
            {#if !r.dryRun && r.result.carried !== undefined}<a class="button" href={to(`/days/${part(r.tenantId)}/${r.date}`)}>{t('run.close')}</a>{/if}
            {#if r.result.statement && !r.dryRun && !r.withdrawn && !pending}
              <ActButton act={changeStatement(r, 'withdraw')} done={() => { run.again(); actions.again(); }}>{t('statement.withdraw')}</ActButton>
            {/if}
          </div>
        {/if}
      </header>
      {#if r.held}<StatementHold run={r} requested={pending} done={actions.again} />
      {:else if r.error}<div class="card pad bad wrap" role="alert"><Said lead="said.bad" text={r.error} /></div>{/if}
      {#if r.withdrawn}<p class="card pad wait">{t('statement.withdrawn')}</p>{/if}
      {#if r.result && !r.statement}
        {#each r.withdraws ?? [] as earlier (earlier)}<p class="card pad"><a href={to('/reconciliations/' + part(earlier))}>{t('statement.withdrawal')}</a></p>{/each}
      {/if}
      {#if actions.data?.items.length}<section class="card"><header><h2>{t('statement.actions')}</h2></header><ActionRows actions={actions.data.items} /></section>{/if}
      {#if r.result}
        {#if r.result.statement?.newAccounts && !r.withdrawn}<p class="card pad wait wrap">{t('statement.new', { account: r.result.statement.newAccounts.join(', ') })}</p>{/if}
        {#each r.result.warnings as warning, i (i)}<div class="card pad wait wrap"><Said lead="said.wait" text={warning} /></div>{/each}
        {#if r.result.uncovered}<p class="card pad">{t('rows.uncovered', { n: r.result.uncovered })}</p>{/if}
        {#if r.result.carried || r.result.cleared}<p class="card pad">{t('run.carried', { payments: count(r.result.carried ?? 0), breaks: count(r.result.cleared ?? 0) })}</p>{/if}
        {#if r.result.statement}
          {const s = $derived(r.result.statement)}
          <section class="card">
            <header><h2>{t('run.rows', { n: s.rows })}</h2><span class="soft small">{[named('format', s.format), ...s.layout ? [s.layout] : [], ...s.places.map(place)].join(' · ')}</span></header>
            <div class="pad"><StatementRows statement={s} /></div>
            {#if s.rows && !s.directed}<p class="remark soft">{t('rows.undirected')}</p>{/if}
          </section>
        {/if}
        <section class="card">
          <header><h2>{t('run.totals')}</h2><span class="soft small">{t('run.payments', { payments: count(r.result.payments), open: count(r.result.inFlight) })}</span></header>
          <div class="scroll"><table aria-label={t('run.totals')}>
            <thead><tr><th>{t('volumes.currency')}</th>{#each api.sums as sum (sum)}<th class="end">{t(`sum.${sum}`)}</th>{/each}</tr></thead>
            <tbody>{#each r.result.totals as c (c.currency)}<tr><td>{c.currency}</td>{#each api.sums as sum (sum)}<td class="end">{amount(c[sum].amount, c.currency)} <span class="soft small">({count(c[sum].count)})</span></td>{/each}</tr>{/each}</tbody>
          </table></div>
        </section>
      {/if}
      {#if found}
        <section class="card">
          <header><h2>{t('run.breaks')}</h2><span class="soft small">{count(found)}</span></header>
          <Answer of={breaks}>
            {#snippet children(page)}
              <div class="scroll"><table class="folds" aria-label={t('run.breaks')}>
                <thead><tr><th>{t('break')}</th><th>{t('payment')}</th><th class="end">{t('break.hub')}</th><th class="end">{t('break.found')}</th><th>{t('payment.state')}</th></tr></thead>
                <tbody>
                  {#each page.items as b (b.number)}
                    <tr>
                      <td class="wide"><strong>{named('break', b.kind)}</strong><br /><span class="soft small wrap"><Said text={b.detail} /></span></td>
                      <td class="wide wrap">{b.item?.descriptionText ?? ''}<div class="mono small">{#if b.processInstanceKey}<a href={to('/payments/' + part(b.transactionId))}>{b.transactionId}</a>{:else}{b.transactionId}{/if}</div></td>
                      <td class="end" data-label={t('break.hub')}>{money(b.amount, b.currency)}</td>
                      <td class="end" data-label={b.foundAmount && t('break.found')}>{money(b.foundAmount, b.foundCurrency)}{#if b.item?.direction}<div class="soft small">{t(`item.${b.item.direction}`)}</div>{/if}</td>
                      <td>{#if !r.dryRun}<a href={to('/breaks/' + part(b.fingerprint))}>{t(b.open ? 'break.open' : 'break.closed')}</a>{/if}</td>
                    </tr>
                  {/each}
                </tbody>
              </table></div>
              <More next={page.next} />
            {/snippet}
          </Answer>
        </section>
      {/if}
    </div>
  {/snippet}
</Answer>

<style>
  .head { display: flex; justify-content: space-between; align-items: end; gap: 1rem; flex-wrap: wrap; }
  .head .row { margin-top: .3rem; }
  .remark { padding: 0 1rem .7rem; }
  .pad { padding: .7rem 1rem; }
</style>
