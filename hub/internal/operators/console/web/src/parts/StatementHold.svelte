<script lang="ts">
  // Asks about a file that was not stored: it has a new account, or needs an approval.
  import { once } from '../act/once';
  import { changeStatement } from '../act/statements';
  import { may } from '../api/access.svelte';
  import { type Problem, problemOf } from '../api/problem';
  import * as api from '../api/reconciliations';
  import { go, part, to } from '../route.svelte';
  import { t } from '../texts/index.svelte';
  import ActButton from './ActButton.svelte';
  import HeldStatement from './HeldStatement.svelte';
  import StatementBreaks from './StatementBreaks.svelte';
  import Trouble from './Trouble.svelte';

  let { run, requested, done }: { run: api.Run; requested: boolean; done: () => void } = $props();
  const key = once();
  let problem = $state.raw<Problem>();

  async function add() {
    try {
      go(to('/reconciliations/' + part((await api.addAccount(key)).id)));
    } catch (thrown) { problem = problemOf(thrown); }
  }
</script>

<section class="card">
  {#if run.held?.newAccounts}
    <header><h2>{t('hold.account')}</h2></header>
    <div class="body">
      <p class="wrap"><strong>{t('statement.new', { account: run.held.newAccounts.join(', ') })}</strong></p>
      {#if run.held.knownAccounts}<p class="wrap">{t('hold.account.known', { account: run.held.knownAccounts.join(', ') })}</p>{/if}
      <p>{t(api.hasFileOf(run.id) ? 'hold.account.effect' : 'hold.account.again')}</p>
      <div class="row">
        <a class="button" href={to('/reconciliations', { tenant: run.tenantId })}>{t('hold.other')}</a>
        {#if api.hasFileOf(run.id) && may('POST /api/v1/reconciliations')}<button type="button" onclick={add}>{t('hold.account.add')}</button>{/if}
      </div>
      {#if problem}<Trouble {problem} />{/if}
    </div>
  {:else}
    <header><h2>{t(run.held?.acceptedAs ? 'run.ACCEPTED' : 'hold.approval')}</h2></header>
    <div class="body">
      {#if run.held?.statement}<HeldStatement held={run.held.statement} />{/if}
      {#if run.held?.replaces}<p><strong>{t('hold.replaces')}</strong></p>{/if}
      {#each run.held?.replaces ?? [] as statement (statement.reconciliationId)}<StatementBreaks {statement} />{/each}
      {#if run.held?.acceptedAs}
        <p><a href={to('/reconciliations/' + part(run.held.acceptedAs))}>{t('hold.accepted')}</a></p>
      {:else if !requested}
        <p>{t('hold.approval.effect')}</p>
        <div class="row"><ActButton class="main" act={changeStatement(run, 'accept')} done={done}>{t('statement.accept')}</ActButton></div>
      {/if}
    </div>
  {/if}
</section>

<style>
  .body { display: grid; gap: .6rem; padding: .7rem 1rem 1rem; }
</style>
