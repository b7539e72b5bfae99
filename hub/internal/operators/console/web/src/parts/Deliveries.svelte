<script lang="ts">
  // A webhook's deliveries with the receiver's responses, newest first.
  import { may } from '../api/access.svelte';
  import { type Problem, problemOf } from '../api/problem';
  import type { Schemas } from '../api/types';
  import * as v1 from '../api/v1';
  import { money } from '../format';
  import { load } from '../load.svelte';
  import { filter, part, route, to } from '../route.svelte';
  import { say } from '../texts/webhooks';
  import Answer from './Answer.svelte';
  import Empty from './Empty.svelte';
  import More from './More.svelte';
  import Time from './Time.svelte';
  import Trouble from './Trouble.svelte';

  let { webhook }: { webhook: Schemas['Webhook'] } = $props();
  const id = $derived(webhook.id), tenant = $derived(webhook.tenantId);
  const wanted = $derived(route.query.get('state') ?? '');
  const list = load(s => v1.deliveries(tenant, id, { state: wanted, after: route.query.get('after') ?? '', limit: 20 }, s), () => false, 2000);
  const mayResend = $derived(webhook.state !== 'disabled' && may(`POST /v1/webhooks/${part(id)}/deliveries/*/resend`, [tenant]));
  const tones = { pending: 'wait', succeeded: 'good', failed: 'bad' };
  let problem = $state.raw<Problem>();

  function resend(d: v1.Delivery) {
    problem = undefined;
    v1.resend(tenant, id, d.id).then(list.again, thrown => { problem = problemOf(thrown); });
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
  {#if problem}<Trouble {problem} />{/if}
  <Answer of={list}>
    {#snippet children(page)}
      {#if page.items.length}
        <table class="folds" aria-label={say('deliveries')}>
          <thead><tr><th>{say('event')}</th><th>{say('state')}</th><th>{say('responses')}</th><th><span class="hidden">{say('resend')}</span></th></tr></thead>
          <tbody>
            {#each page.items as d (d.id)}
              {@const { type, data } = d.event}
              <tr>
                <td class="wide event">
                  <code>{type}</code>
                  <a href={to((type.startsWith('batch.') ? '/batches/' : '/payments/') + part(data.id))}>{money(data.amount, data.currency) || data.id}</a>
                  <details class="small"><summary class="soft">{say('body')}</summary><pre class="wrap">{JSON.stringify(d.event, null, 2)}</pre></details>
                </td>
                <td class="wide"><strong class={tones[d.state]}>{say(d.state)}</strong></td>
                <td class="wide">
                  <ol>
                    {#each d.attempts as a, i (i)}
                      <li class="wrap"><span class:bad={a.error}>{a.status ? `HTTP ${a.status}` : a.error}</span> <span class="soft small"><Time at={a.at} absolute /></span></li>
                    {/each}
                  </ol>
                  {#if d.nextAttemptAt}<p class="soft small">{say('next')} <Time at={d.nextAttemptAt} /></p>{/if}
                </td>
                <td class="end wide">{#if mayResend}<button type="button" onclick={() => resend(d)}>{say('resend')}</button>{/if}</td>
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
  strong { font-weight: 600; }
  .event { width: 45%; }
  .event a { text-decoration: underline; }
  summary { cursor: pointer; }
  pre { white-space: pre-wrap; }
</style>
