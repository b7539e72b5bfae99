<script lang="ts">
  // A payment through /v1. It stops at its quote, so the user sees the payee's name and the fee before any money moves.
  import { once } from '../act/once';
  import { readAmount } from '../amounts';
  import { demo } from '../api/demo.svelte';
  import { tenants } from '../api/finance';
  import { type Problem, problemOf } from '../api/problem';
  import { session } from '../api/session.svelte';
  import * as v1 from '../api/pay';
  import { copy } from '../copy';
  import { suggested } from '../demo/things';
  import { money, quoted, some } from '../format';
  import { load } from '../load.svelte';
  import Badge from '../parts/Badge.svelte';
  import Technical from '../parts/Technical.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { adviceOf, reasonOf } from '../reasons';
  import { part, to } from '../route.svelte';
  import { t } from '../texts/index.svelte';
  import { say } from '../texts/pay';

  const known = load(tenants);
  const form = $state({ tenant: '', fromType: 'MSISDN', from: '', toType: 'MSISDN', to: '', institution: '', amount: '', currency: '', description: '' });
  $effect(() => { if (demo.status && !form.tenant) Object.assign(form, suggested); });
  $effect(() => { if (!form.tenant && known.data?.length === 1) form.tenant = known.data[0].id; });

  const sides = { from: 'payer', to: 'payee' } as const;
  let round = $state(0);
  let payment = $state.raw<v1.Payment>();
  let problem = $state.raw<Problem>();
  let busy = $state(false);
  let copied = $state('');

  const amount = $derived(readAmount(form.amount, form.currency.trim()));
  const order: v1.Order = $derived({
    from: { type: form.fromType, id: form.from.trim() },
    to: { type: form.toType, id: form.to.trim(), institution: form.institution.trim() || undefined },
    amount: amount.value ?? '', currency: form.currency.trim().toUpperCase(), description: form.description.trim() || undefined, confirm: true,
  });
  /** An unchanged order keeps its key, so that a repeat after a lost response creates no second payment. */
  const key = $derived.by(() => { void [order, form.tenant, round]; return once(); });
  const quote = $derived(payment?.nextAction?.type === 'confirm' ? payment.nextAction.quote : undefined);
  const ended = $derived(payment?.state === 'COMMITTED' || payment?.state === 'ABORTED');

  /** JSON with a line for each member. */
  const spaced = (body: object) => JSON.stringify(body, null, 2).replace(/\n {4}|\n {2}(?=})/g, ' ').replaceAll('\n', '\n  ');

  function curl(path: string, headers: Record<string, string>, body: object): string {
    const token = session.user ? ['-H "Authorization: Bearer $KEY"'] : [];
    const options = Object.entries(headers).map(([name, value]) => '-H ' + quoted(`${name}: ${value}`));
    return ['curl ' + quoted(location.origin + path), ...token, ...options, '--json ' + quoted(spaced(body))].join(' \\\n  ');
  }
  const creation = $derived(curl('/v1/payments', v1.orderHeaders(form.tenant, key), order));
  const confirmation = $derived(payment && quote && curl(`/v1/payments/${payment.id}/confirm`, { 'Platform-TenantId': form.tenant }, { quoteVersion: quote.version }));

  async function send(request: () => Promise<v1.Payment>) {
    busy = true;
    problem = undefined;
    try { payment = await request(); } catch (thrown) { problem = problemOf(thrown); }
    busy = false;
  }
  function review(e: SubmitEvent) {
    e.preventDefault();
    if (!busy && amount.value) void send(() => v1.create(form.tenant, key, order));
  }
  function startOver() {
    if (payment?.state !== 'ABORTED') form.amount = '';
    payment = problem = undefined;
    round++;
  }

  // A quote can expire, or be confirmed with curl, and a payment can take longer than its request waits.
  $effect(() => {
    const shown = payment;
    if (!shown || ended || busy) return;
    const read = () => v1.payment(form.tenant, shown.id).then(found => { if (payment === shown && !busy) payment = found; }, () => {});
    const timer = setInterval(read, 1000);
    return () => clearInterval(timer);
  });
</script>

{#snippet party(side: 'from' | 'to')}
  <div class="pair">
    <label><span>{say(`${side}.type`)}</span><select bind:value={form[`${side}Type`]}>{#each v1.partyTypes as type (type)}<option value={type}>{say(type)}</option>{/each}</select></label>
    <label><span>{say(`${side}.id`)}</span><input type="text" required maxlength="128" autocomplete="off" spellcheck="false" bind:value={form[side]} /></label>
  </div>
{/snippet}

{#snippet command(text: string)}
  <div class="command"><pre class="wrap">{text}</pre><button type="button" class="plain small" onclick={async () => { copied = await copy(text) ? text : ''; }}>{copied === text ? t('copied') : t('copy.short')}</button></div>
{/snippet}

{#snippet trouble()}
  {#if problem}
    <Trouble {problem} />
    {#if problem.kind === 'denied'}<p class="soft">{say('denied')}</p>{/if}
  {/if}
{/snippet}

<h1 tabindex="-1">{t('pay')}</h1>
<div class="two">
  {#if payment}
    {const { id } = $derived(payment)}
    <section class="card" aria-label={say('result')} aria-live="polite">
      <header><h2>{say(quote ? 'check' : 'result')}</h2>{#if !quote}<Badge kind="payment" value={payment.state} />{/if}</header>
      <div class="stack pad">
        <dl class="facts">
          <dt>{t('payment.payee')}</dt>
          <dd class="wrap"><strong>{quote ? quote.payeeName || say('unnamed') : payment.to.name ?? ''}</strong> <span class="soft">{[payment.to.id, payment.to.institution].filter(Boolean).join(' · ')}</span></dd>
          <dt>{t('payment.payer')}</dt><dd class="wrap">{payment.from.name ?? ''} <span class="soft">{payment.from.id} · {form.tenant}</span></dd>
          {#if quote}<dt>{say('gets')}</dt><dd>{money(quote.payeeAmount.amount, quote.payeeAmount.currency)}</dd>
          {:else}<dt>{t('payment.amount')}</dt><dd>{money(payment.amount, payment.currency)}</dd>{/if}
          {#if quote || payment.state === 'COMMITTED'}
            <dt>{say('fee')}</dt>
            <dd>{#each payment.fees.filter(f => some(f.amount)) as fee, i (i)}<div>{say(`fee.${fee.bearer}`, { amount: money(fee.amount, fee.currency) })}</div>{:else}{say('fee.none')}{/each}</dd>
          {/if}
          {#if quote}<dt>{say('total')}</dt><dd><strong>{money(quote.total.amount, quote.total.currency)}</strong></dd>{/if}
        </dl>
        {#if payment.failure}
          {const { code, party: side, message } = $derived(payment.failure)}
          <div><p class="wrap wait">{reasonOf(code, { side: side && sides[side] })}</p><p>{adviceOf(code)}</p><Technical texts={[message]} /></div>
        {/if}
        {@render trouble()}
        <div class="row">
          {#if quote}
            <button type="button" class="main" disabled={busy} onclick={() => send(() => v1.confirm(form.tenant, id, quote.version))}>{say('confirm', { amount: money(quote.total.amount, quote.total.currency) })}</button>
            <button type="button" disabled={busy} onclick={() => send(() => v1.cancel(form.tenant, id))}>{say('cancel')}</button>
          {:else}
            <a class="button" href={to('/payments/' + part(id))}>{say('open')}</a>
            <button type="button" onclick={startOver}>{say(payment.state === 'ABORTED' ? 'change' : 'another')}</button>
          {/if}
        </div>
      </div>
    </section>
  {:else}
    <form class="card" aria-label={t('pay')} onsubmit={review} oninput={() => { problem = undefined; }}>
      <fieldset class="stack pad" disabled={busy}>
        {#if known.problem}<Trouble problem={known.problem} again={known.again} />{/if}
        <label><span>{t('run.tenant')}</span><select required bind:value={form.tenant}>{#each known.data ?? [form.tenant].filter(Boolean).map(id => ({ id })) as { id } (id)}<option value={id}>{id}</option>{/each}</select></label>
        {@render party('from')}
        {@render party('to')}
        <label><span>{say('institution')}</span><input type="text" maxlength="64" autocomplete="off" spellcheck="false" placeholder={say('institution.default')} bind:value={form.institution} /></label>
        <div class="pair">
          <label><span>{t('payments.currency')}</span><input type="text" required maxlength="3" autocomplete="off" bind:value={form.currency} /></label>
          <label><span>{t('payment.amount')}</span><input type="text" required inputmode="decimal" autocomplete="off" bind:value={form.amount} /></label>
        </div>
        {#if amount.problem}<p class="bad wrap" role="alert">{amount.problem}</p>{/if}
        <label><span>{say('description')}</span><input type="text" maxlength="140" autocomplete="off" bind:value={form.description} /></label>
        {@render trouble()}
        {#if problem?.kind === 'lost' || problem?.kind === 'failed'}<p class="soft">{say('unknown')}</p>{/if}
        <div class="row"><button type="submit" class="main">{say('review')}</button><span class="soft small">{say('review.hint')}</span></div>
      </fieldset>
    </form>
  {/if}
  <section class="card" aria-label={say('curl')}>
    <header><h2>{say('curl')}</h2></header>
    <div class="stack pad">
      {@render command(creation)}
      <p class="soft small">{say('curl.hint')}</p>
      {#if confirmation}<p>{say('curl.confirm')}</p>{@render command(confirmation)}{/if}
    </div>
  </section>
</div>

<style>
  .two { display: grid; grid-template-columns: repeat(2, minmax(0, 1fr)); gap: 1rem; align-items: start; }
  .pad { padding: 1rem; }
  .pad > :global(.trouble) { margin: 0; }
  select, input { height: 2.2rem; }
  fieldset { border: 0; margin: 0; min-width: 0; }
  .pair { display: grid; grid-template-columns: minmax(0, 2fr) minmax(0, 3fr); gap: .75rem; align-items: end; }
  .command { display: flex; align-items: start; justify-content: space-between; gap: .5rem; padding: .6rem .8rem; border-radius: 6px; background: var(--sunk); }
  pre { white-space: pre-wrap; font-size: var(--s); }
  @media (max-width: 60rem) { .two { grid-template-columns: minmax(0, 1fr); } }
</style>
