<script lang="ts">
  import { ask } from '../act/ask.svelte';
  import { decide, seal, upload } from '../act/submissions';
  import { may } from '../api/access.svelte';
  import { type Problem, problemOf } from '../api/problem';
  import { base64 } from '../api/reconciliations';
  import { download, type Submission, submission } from '../api/submissions';
  import { count, money } from '../format';
  import { load } from '../load.svelte';
  import ActButton from '../parts/ActButton.svelte';
  import Answer from '../parts/Answer.svelte';
  import Badge from '../parts/Badge.svelte';
  import More from '../parts/More.svelte';
  import Said from '../parts/Said.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { part, route, to } from '../route.svelte';
  import { named, t } from '../texts/index.svelte';

  let { tenant, rail, id }: { tenant: string; rail: string; id: string } = $props();
  const found = load(s => submission({ tenantId: tenant, rail, id }, route.query.get('after') || undefined, s), c => !!c.actions, 5000);
  let problem = $state.raw<Problem>();

  async function attempt(work: () => Promise<void>) {
    problem = undefined;
    try { await work(); } catch (thrown) { problem = problemOf(thrown); }
    found.again();
  }

  async function choose(s: Submission, input: HTMLInputElement) {
    const file = input.files?.[0];
    if (file) ask(upload(s, file.name, await base64(file)), found.again);
    input.value = '';
  }
</script>

<Answer of={found}>
  {#snippet children(s)}
    <div class="stack">
      <header>
        <p class="small"><a href={to('/places')}>{t('places')}</a></p>
        <h1 tabindex="-1" class="wrap">{t('submission')} {s.id}</h1>
        <p class="row"><Badge kind="submission" value={s.state} /><span class="soft wrap"><Said text={s.reason} /></span></p>
      </header>
      <div class="row">
        {#if s.state === 'GATHERING'}<ActButton act={seal(s)} done={found.again}>{t('submission.seal')}</ActButton>{/if}
        {#if s.decisions.length}<ActButton act={decide(s)} done={found.again}>{t('act.decide')}</ActButton>{/if}
        {#if s.hasFile && s.total && may(`POST /api/v1/rails/${part(tenant)}/${part(rail)}/responses`)}
          <button type="button" onclick={() => attempt(() => download(s))}>{t('submission.download')}</button>
          <label>{t('submission.upload')} <input type="file" onchange={({ currentTarget }) => attempt(() => choose(s, currentTarget))} /></label>
        {/if}
      </div>
      {#if problem}<Trouble {problem} />{/if}
      <section class="card">
        <dl class="facts">
          <dt>{t('rail.name')}</dt><dd class="mono wrap">{s.tenantId}/{s.rail}</dd>
          <dt>{t('submission.count')}</dt><dd>{count(s.count)}</dd>
          {#if s.total}<dt>{t('payment.amount')}</dt><dd>{money(s.total.amount, s.total.currency)}</dd>{/if}
          {#if s.executionDate}<dt>{t('submission.date')}</dt><dd>{s.executionDate}</dd>{/if}
          {#if s.fileName}<dt>{t('batch.file')}</dt><dd class="mono wrap">{s.fileName}</dd>{/if}
          {#if s.checksum}
            <dt>{t('submission.checksum', { algorithm: 'SHA-256' })}</dt><dd class="mono wrap">{s.checksum.sha256}</dd>
            <dt>{t('submission.checksum', { algorithm: 'SHA-1' })}</dt><dd class="mono wrap">{s.checksum.sha1}</dd>
          {/if}
          <dt>{t('submission.copies')}</dt><dd>{s.copies}</dd>
          {#if s.formerId}<dt>{t('submission.former')}</dt><dd class="mono wrap">{s.formerId}</dd>{/if}
          {#if s.batchId}<dt>{t('payment.batch')}</dt><dd><a class="mono wrap" href={to('/batches/' + part(s.batchId))}>{s.batchId}</a></dd>{/if}
        </dl>
      </section>
      <section class="card">
        <table class="folds" aria-label={t('submission.count')}>
          <thead><tr><th>{t('payment')}</th><th class="end">{t('payment.amount')}</th><th>{t('rail.state')}</th></tr></thead>
          <tbody>
            {#each s.members as m, i (i)}
              <tr>
                <td class="wide wrap"><a href={to('/payments/' + part(m.transactionId))}>{m.payee.partyIdentifier} {m.payeeName ?? ''}</a></td>
                <td class="end">{money(m.amount.amount, m.amount.currency)}</td>
                <td class="wrap">{named('progress', m.state ?? '')} <span class="soft small">{#if m.state === 'rejected'}<Said text={m.reason} />{/if}</span></td>
              </tr>
            {/each}
          </tbody>
        </table>
        <More next={s.next ? String(s.next) : undefined} />
      </section>
    </div>
  {/snippet}
</Answer>

<style>
  .facts { padding: .9rem 1rem; }
</style>
