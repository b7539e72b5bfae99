<script lang="ts">
  // The API keys of a tenant's payment clients. A new secret is only in this tab's memory.
  import type { Act } from '../act/acts';
  import { ask, asking } from '../act/ask.svelte';
  import { type NewKey, issue, newKey, pathOf, rotate } from '../act/keys';
  import { secrets } from '../act/secrets.svelte';
  import { may } from '../api/access.svelte';
  import { get } from '../api/call';
  import * as finance from '../api/finance';
  import type { Result } from '../api/types';
  import { load } from '../load.svelte';
  import Answer from '../parts/Answer.svelte';
  import Empty from '../parts/Empty.svelte';
  import KeyRows from '../parts/KeyRows.svelte';
  import Secret from '../parts/Secret.svelte';
  import TenantChoice from '../parts/TenantChoice.svelte';
  import { route } from '../route.svelte';
  import { t } from '../texts/index.svelte';
  import { say } from '../texts/keys';

  const tenants = load(finance.tenants);
  const tenant = $derived(route.query.get('tenant') ?? tenants.data?.[0]?.id ?? '');
  const list = load(async s => (await get<Result<'listKeys'>>('/api/v1/api-keys', { tenant }, s)).items, c => !!c.actions, 10_000);
  const mayIssue = $derived(!!tenant && isSecureContext && may('POST ' + pathOf(tenant, 'any', 'issue')));
  /** A key is listed once it is approved. */
  const stateOf = (id: string) => list.data?.find(k => k.id === id)?.state;
  const unsaved = $derived(list.data && !asking.now ? secrets.of(tenant).filter(k => (stateOf(k.id) ?? 'active') === 'active') : []);

  let client = $state('');

  async function askWithSecret(name: string, actOf: (key: NewKey) => Act) {
    const key = await newKey(), kept = { tenant, client: name, id: key.id, secret: key.secret };
    ask(actOf(key), () => { secrets.keep(kept); client = ''; list.again(); });
  }

  function askToIssue(e: SubmitEvent) {
    e.preventDefault();
    void askWithSecret(client.trim(), key => issue(tenant, client.trim(), key));
  }
</script>

<h1 tabindex="-1">{t('apiKeys')}</h1>
{#each unsaved as k (k.id)}
  <section class="card secret stack" role="status">
    <p><strong>{say('secret.of', { client: k.client, tenant: k.tenant })}</strong> {say(stateOf(k.id) ? 'secret.valid' : 'secret.waits')} {say('secret')}</p>
    <Secret value={k.secret} />
    <p><button type="button" class="small" onclick={() => secrets.forget(k.id)}>{say('secret.saved')}</button></p>
  </section>
{/each}
<section class="card">
  <header>
    <TenantChoice tenants={tenants.data} value={tenant} />
    {#if mayIssue}
      <form class="row" onsubmit={askToIssue}>
        <input type="text" aria-label={say('client.new')} placeholder={say('client.new')} required autocomplete="off" bind:value={client} />
        <button type="submit">{say('issue')}</button>
      </form>
    {/if}
  </header>
  <Answer of={list} lines={2}>
    {#snippet children(keys)}
      {#if keys.length}
        <KeyRows {keys} changed={list.again}>
          {#snippet buttons(k)}
            {#if mayIssue}<button type="button" class="small" onclick={() => askWithSecret(k.client, key => rotate(k, key))}>{say('rotate')}</button>{/if}
          {/snippet}
        </KeyRows>
      {:else}<Empty title={say('none')}>{say('none.more')}</Empty>{/if}
    {/snippet}
  </Answer>
</section>

<style>
  .secret { padding: 1rem; margin-bottom: 1rem; }
  form { flex-wrap: nowrap; }
  strong { font-weight: 600; }
</style>
