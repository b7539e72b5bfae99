<script lang="ts">
  // A webhook's deliveries with the receiver's responses, newest first.
  import { untrack } from 'svelte';
  import { may } from '../api/access.svelte';
  import { type Problem, problemOf } from '../api/problem';
  import * as api from '../api/webhooks';
  import { money } from '../format';
  import { load } from '../load.svelte';
  import { filter, part, route, to } from '../route.svelte';
  import { say } from '../texts/webhooks';
  import Answer from './Answer.svelte';
  import Empty from './Empty.svelte';
  import More from './More.svelte';
  import Time from './Time.svelte';
  import Trouble from './Trouble.svelte';

  let { webhook }: { webhook: api.Webhook } = $props();
  const wanted = $derived(route.query.get('state') ?? '');
  const list = load(s => api.deliveries(webhook, { state: wanted, after: route.query.get('after') ?? '', limit: 20 }, s), () => false, 2000);
  const mayResend = $derived(webhook.state !== 'disabled' && may('POST ' + api.resendPath(webhook, 'any')));
  const tones = { pending: 'wait', succeeded: 'good', failed: 'bad', failing: 'bad' };
  const stateOf = (d: api.Delivery) => (d.state === 'pending' && d.attempts.at(-1)?.error ? 'failing' : d.state);

  let problem = $state.raw<Problem>();
  let requesting = $state(false);
  /** The delivery that was last sent again, as it was before the new attempt. */
  let resent = $state.raw<api.Delivery>();
  const newAttemptOf = (d?: api.Delivery) => (d?.id === resent?.id && d?.attempts.at(-1)?.at !== resent?.attempts.at(-1)?.at ? d?.attempts.at(-1) : undefined);
  // It is read on its own, because its new state may take it out of the list.
  const latest = load(async s => resent && (await api.deliveries(webhook, { event: resent.id }, s)).items[0], () => false, 1000, d => !!resent && !newAttemptOf(d));
  const attempt = $derived(newAttemptOf(latest.data));
  $effect(() => { if (attempt) untrack(list.again); });

  async function resend(click: MouseEvent, d: api.Delivery) {
    if (requesting || click.detail > 1) return; // A fast receiver responds between the clicks of a double click.
    requesting = true;
    problem = resent = undefined;
    try { resent = await api.resend(webhook, d.id); } catch (thrown) { problem = problemOf(thrown); }
    requesting = false;
  }
</script>

<section class="card">
  <header>
    <h2 class="wrap">{say('deliveries')} <span class="soft">{webhook.url}</span></h2>
    <select aria-label={say('state')} value={wanted} onchange={e => filter({ state: e.currentTarget.value, after: '' })}>
      <option value="">{say('all')}</option>
      {#each ['pending', 'succeeded', 'failed'] as const as s (s)}<option value={s}>{say(s)}</option>{/each}
    </select>
  </header>
  {#if problem}<Trouble {problem} ifLost="problem.lost.check" />{/if}
  <div class="result" role="status">
    {#if resent}
      <p class="wrap">
        <code>{resent.event.type}</code> {money(resent.event.data.amount, resent.event.data.currency)}
        {#if !attempt}<strong class="wait">{say('resend.queued')}</strong>
        {:else if !attempt.error}<strong class="good">{say('resend.done', { status: attempt.status ?? '' })}</strong>
        {:else}<strong class="bad">{say(attempt.status ? 'resend.rejected' : 'resend.unreachable', { status: attempt.status ?? '' })}</strong>{/if}
      </p>
    {/if}
  </div>
  <Answer of={list}>
    {#snippet children(page)}
      {#if page.items.length}
        <table class="folds" aria-label={say('deliveries')}>
          <thead><tr><th>{say('event')}</th><th>{say('state')}</th><th>{say('responses')}</th><th><span class="hidden">{say('resend')}</span></th></tr></thead>
          <tbody>
            {#each page.items as d (d.id)}
              {const { type, data } = $derived(d.event)}
              <tr>
                <td class="wide event">
                  <code>{type}</code>
                  <a href={to((type.startsWith('batch.') ? '/batches/' : '/payments/') + part(data.id))}>{money(data.amount, data.currency) || data.id}</a>
                  <details class="small"><summary class="soft">{say('body')}</summary><pre class="wrap">{JSON.stringify(d.event, null, 2)}</pre></details>
                </td>
                <td class="wide"><strong class={tones[stateOf(d)]}>{say(stateOf(d))}</strong></td>
                <td class="wide">
                  <ol>
                    {#each d.attempts as a, i (i)}
                      <li class="wrap"><span class={{ bad: a.error }}>{a.status ? `HTTP ${a.status}` : a.error}</span> <span class="soft small"><Time at={a.at} absolute /></span></li>
                    {/each}
                  </ol>
                  {#if d.nextAttemptAt}<p class="soft small">{say('next')} <Time at={d.nextAttemptAt} /></p>{/if}
                </td>
                <td class="end wide">{#if mayResend}<button type="button" disabled={requesting || resent?.id === d.id && !attempt} onclick={e => resend(e, d)}>{say('resend')}</button>{/if}</td>
              </tr>
            {/each}
          </tbody>
        </table>
      {:else}<Empty title={say('deliveries.none')} />{/if}
      <More next={page.next} />
    {/snippet}
  </Answer>
</section>

<style>
  h2 span { font-weight: 400; }
  select { width: auto; }
  .result { position: sticky; top: 3.5rem; background: var(--card); }
  .result p { padding: .6rem 1rem; border-bottom: 1px solid var(--line); }
  strong { font-weight: 600; }
  .event { width: 45%; }
  .event a { text-decoration: underline; }
  summary { cursor: pointer; }
  pre { white-space: pre-wrap; }
</style>
