<script lang="ts">
  import type { ComponentProps } from 'svelte';
  import { cancel, change, move, resolve } from '../act/acts';
  import { ask } from '../act/ask.svelte';
  import { may } from '../api/access.svelte';
  import * as payhub from '../api/payhub';
  import Flow from '../flow/Flow.svelte';
  import { words } from '../format';
  import { load } from '../load.svelte';
  import ActButton from '../parts/ActButton.svelte';
  import Answer from '../parts/Answer.svelte';
  import Badge from '../parts/Badge.svelte';
  import Id from '../parts/Id.svelte';
  import Time from '../parts/Time.svelte';
  import Migrate from '../process/Migrate.svelte';
  import { to } from '../route.svelte';
  import { t } from '../texts/index.svelte';

  let { id }: { id: string } = $props();
  const about = load(s => payhub.instance(id, s), c => !!(c.incidents || c.transfers?.some(x => x.processInstanceKey === id)), 5000);
  const definition = $derived(about.data?.processDefinitionKey ?? '');
  let migrating = $state(false);
  const repairs: Partial<ComponentProps<typeof Flow>> = {
    change: v => ask(change(id, v), about.again),
    resolve: x => ask(resolve(x), about.again),
    move: (token, to, title) => ask(move(id, token, to, title), about.again),
  };
</script>

<Answer of={about}>
  {#snippet children(i)}
    <div class="stack">
      <header class="head">
        <div>
          <p class="small"><a href={to('/processes/' + i.processDefinitionKey)}>{t('instance.process', { name: i.processDefinitionId, version: i.processDefinitionVersion })}</a></p>
          <h1 tabindex="-1">{words(i.processDefinitionId)}</h1>
          <p class="row"><Badge kind="instance" value={i.hasIncident ? 'INCIDENT' : i.state} /><span class="soft">{t('payment.started')} <Time at={i.startedAt} /></span><Id value={i.processInstanceKey} what={t('payment.instance')} /></p>
        </div>
        {#if i.state === 'ACTIVE'}
          <div class="row">
            {#if may('POST /v2/process-instances/migration')}<button type="button" onclick={() => { migrating = true; }}>{t('migrate')}</button>{/if}
            {#if !i.parentProcessInstanceKey}<ActButton act={cancel(id, i.processDefinitionId)} done={about.again}>{t('act.cancel')}</ActButton>{/if}
          </div>
        {/if}
      </header>
      {#if i.parentProcessInstanceKey || i.called.length}
        <p class="row">{#if i.parentProcessInstanceKey}<a href={to('/instances/' + i.parentProcessInstanceKey)}>{t('instance.parent')}</a>{/if}{#each i.called as c (c.processInstanceKey)}<a href={to('/instances/' + c.processInstanceKey)}>{t('instance.called', { name: words(c.processDefinitionId) })}</a>{/each}</p>
      {/if}
      <section class="card"><Flow instance={id} {...may(`POST /api/v1/instances/${id}/move`) ? repairs : {}} /></section>
    </div>
    {#if migrating}<Migrate {definition} instance={id} close={() => { migrating = false; }} />{/if}
  {/snippet}
</Answer>

<style>
  .head { display: flex; justify-content: space-between; align-items: end; gap: 1rem; flex-wrap: wrap; }
  h1::first-letter { text-transform: uppercase; }
</style>
