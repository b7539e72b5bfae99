<script lang="ts">
  // What the API keys of one client have done, and what continues without them. id is the client's name or the id of a key.
  import { pathOf, stop } from '../act/keys';
  import { get } from '../api/call';
  import * as finance from '../api/finance';
  import * as payhub from '../api/payhub';
  import type { Result, Schemas } from '../api/types';
  import { webhooks } from '../api/webhooks';
  import { count, money } from '../format';
  import { load } from '../load.svelte';
  import ActButton from '../parts/ActButton.svelte';
  import Answer from '../parts/Answer.svelte';
  import KeyRows from '../parts/KeyRows.svelte';
  import Rejections from '../parts/Rejections.svelte';
  import TenantChoice from '../parts/TenantChoice.svelte';
  import Time from '../parts/Time.svelte';
  import TransferRows from '../parts/TransferRows.svelte';
  import { withoutListedRefunds } from '../refunds';
  import { part, route, to } from '../route.svelte';
  import { t } from '../texts/index.svelte';
  import { say } from '../texts/keys';
  import { say as sayOfWebhook } from '../texts/webhooks';

  let { id }: { id: string } = $props();
  const tenants = load(finance.tenants);
  const all = load(async s => (await get<Result<'listKeys'>>('/api/v1/api-keys', {}, s)).items, c => !!c.actions, 10_000);
  const named = $derived(all.data?.find(k => k.id === id || k.client === id));
  // A key that was deleted from the key file has still done something.
  const client = $derived(named?.client ?? id);
  const tenant = $derived(route.query.get('tenant') ?? (all.data && (named?.tenantId ?? tenants.data?.[0]?.id)));
  const keys = $derived(all.data?.filter(k => k.client === client && k.tenantId === tenant) ?? []);
  const createdBy = $derived('key:' + client);
  const isKnown = $derived(!!all.data && !!tenant);
  const limit = 20;

  const left = load(async s => (isKnown ? get<Result<'listKeyLeftovers'>>(pathOf(tenant!, client, 'leftovers'), {}, s) : undefined), c => !!c.actions, 10_000);
  const listOf = (requests: string) => ({
    title: requests ? 'requests' as const : 'payments' as const, requests,
    found: load(async s => (isKnown ? payhub.transfers({ createdBy, anyTenant: tenant, requests, limit }, s) : undefined), c => !!c.actions),
  });
  const lists = [listOf(''), listOf('true')];
  const endpoints = load(async s => (isKnown ? webhooks({ tenant, createdBy }, s) : undefined), c => !!c.actions, 10_000);
  const rejections = load(async s => (isKnown ? (await get<Result<'listRejections'>>('/api/v1/rejections', { tenant, caller: createdBy, limit }, s)).items : []));

  const pages: Record<string, (id: string) => string> = {
    webhook: webhook => to('/webhooks', { webhook }), batch: batch => to('/batches/' + part(batch)), payment: payment => to('/payments/' + part(payment)),
  };
  const detailOf = ({ name, amount, rows, state }: Schemas['Leftovers']['items'][number]) =>
    [name, money(amount?.amount, amount?.currency), rows && say('left.rows', { n: count(rows) }), say(`left.${state}`)].filter(Boolean).join(', ');
</script>

<div class="stack">
  <header class="row head">
    <div><p class="small"><a href={to('/keys', { tenant })}>{t('apiKeys')}</a></p><h1 tabindex="-1" class="wrap">{client}</h1></div>
    <TenantChoice tenants={tenants.data} value={tenant ?? ''} />
  </header>
  <section class="card">
    <Answer of={all} lines={1}>{#if keys.length}<KeyRows {keys} changed={all.again} />{:else}<p class="pad soft">{say('none')}</p>{/if}</Answer>
  </section>

  <section class="card" aria-label={say('left')}>
    <header>
      <h2>{say('left')}</h2>
      {#if tenant && left.data?.items.length}<ActButton class="danger" act={stop(tenant, client)} done={left.again}>{say('stop')}</ActButton>{/if}
    </header>
    <Answer of={left} lines={1}>
      {#snippet children(found)}
        <ul>
          {#each found?.items ?? [] as item (item.id)}
            <li>
              <strong>{say(`left.${item.kind}`)}</strong>
              {#if pages[item.kind]}<a class="mono wrap" href={pages[item.kind](item.id)}>{item.id}</a>{:else}<span class="mono wrap">{item.id}</span>{/if}
              <span class="soft wrap">{detailOf(item)}{#if item.executeAt}{' '}<Time at={item.executeAt} absolute />{/if}</span>
            </li>
          {:else}<li class="soft">{say('left.none')}</li>{/each}
          {#if found?.more}<li class="wait">{say('left.more')}</li>{/if}
        </ul>
      {/snippet}
    </Answer>
  </section>

  {#each lists as { title, requests, found } (title)}
    <section class="card" aria-label={t(title)}>
      <header><h2>{t(title)}</h2><a href={to('/payments', { createdBy, anyTenant: tenant, requests })}>{say('showAll')}</a></header>
      <Answer of={found} lines={1}>
        {#snippet children(page)}
          {const items = $derived(withoutListedRefunds(page?.items ?? [], requests ? lists[0].found.data?.items ?? [] : []))}
          {#if items.length}<TransferRows transfers={items} label={t(title)} />{:else if !page?.next}<p class="pad soft">{say('nothing')}</p>{/if}
          {#if page?.next}<p class="pad soft">{say('latest')}</p>{/if}
        {/snippet}
      </Answer>
    </section>
  {/each}

  <section class="card" aria-label={t('webhooks')}>
    <header><h2>{t('webhooks')}</h2></header>
    <Answer of={endpoints} lines={1}>
      {#snippet children(found)}
        <ul>
          {#each found ?? [] as w (w.id)}<li><a class="wrap" href={pages.webhook(w.id)}>{w.url}</a><strong>{sayOfWebhook(w.state)}</strong></li>
          {:else}<li class="soft">{say('nothing')}</li>{/each}
        </ul>
      {/snippet}
    </Answer>
  </section>
  <Answer of={rejections} lines={1}>{#snippet children(found)}{#if found.length}<Rejections rejections={found} />{/if}{/snippet}</Answer>
</div>

<style>
  .head { justify-content: space-between; align-items: end; }
  .pad, li { padding: .5rem 1rem; }
  li { display: flex; flex-wrap: wrap; gap: .25rem .9rem; }
  li + li { border-top: 1px solid var(--line); }
  strong { font-weight: 600; }
</style>
