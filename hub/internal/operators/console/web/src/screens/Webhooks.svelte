<script lang="ts">
  // The endpoints of the user's tenants, and the deliveries of the chosen one.
  import * as api from '../api/webhooks';
  import { load } from '../load.svelte';
  import Answer from '../parts/Answer.svelte';
  import Deliveries from '../parts/Deliveries.svelte';
  import Empty from '../parts/Empty.svelte';
  import { route, to } from '../route.svelte';
  import { t } from '../texts/index.svelte';
  import { say } from '../texts/webhooks';

  const list = load(s => api.webhooks({}, s), c => !!c.actions, 10_000);
  const chosen = $derived(list.data?.find(w => w.id === route.query.get('webhook')) ?? list.data?.[0]);
  const chosenId = $derived(chosen?.id);
  const tones = { active: 'good', failing: 'bad', paused: 'wait', disabled: 'soft' };
</script>

<h1 tabindex="-1">{t('webhooks')}</h1>
<section class="card">
  <header><h2>{say('endpoints')}</h2></header>
  <Answer of={list} lines={2}>
    {#snippet children(webhooks)}
      {#if webhooks.length}
        <table class="folds" aria-label={say('endpoints')}>
          <thead><tr><th>{say('url')}</th><th>{t('run.tenant')}</th><th>{say('types')}</th><th>{say('state')}</th></tr></thead>
          <tbody>
            {#each webhooks as w (w.id)}
              <tr>
                <td class="wide wrap"><a href={to('/webhooks', { webhook: w.id })} aria-current={w.id === chosenId}>{w.url}</a></td>
                <td class="wide">{w.tenantId}</td>
                <td class="wide wrap soft">{w.types?.join(', ') ?? say('types.all')}</td>
                <td class="wide wrap"><strong class={tones[w.state]}>{say(w.state)}</strong> <span class="soft">{w.problem ?? ''}</span></td>
              </tr>
            {/each}
          </tbody>
        </table>
      {:else}<Empty title={say('none')}>{say('none.more')}</Empty>{/if}
    {/snippet}
  </Answer>
</section>
{#if chosen}{#key chosenId}<Deliveries webhook={chosen} />{/key}{/if}

<style>
  a[aria-current="true"], strong { font-weight: 600; }
</style>
