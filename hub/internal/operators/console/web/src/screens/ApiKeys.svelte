<script lang="ts">
  // The API keys of a tenant's payment clients. A new secret is only in this page's memory.
  import type { Act } from '../act/acts';
  import { ask } from '../act/ask.svelte';
  import { type NewKey, issue, newKey, pathOf, revoke, rotate } from '../act/keys';
  import { may } from '../api/access.svelte';
  import { get } from '../api/call';
  import * as finance from '../api/finance';
  import type { Result } from '../api/types';
  import { copy } from '../copy';
  import { load } from '../load.svelte';
  import ActButton from '../parts/ActButton.svelte';
  import Answer from '../parts/Answer.svelte';
  import Empty from '../parts/Empty.svelte';
  import TenantChoice from '../parts/TenantChoice.svelte';
  import Time from '../parts/Time.svelte';
  import { route } from '../route.svelte';
  import { t } from '../texts/index.svelte';
  import { say } from '../texts/keys';

  const tenants = load(finance.tenants);
  const tenant = $derived(route.query.get('tenant') ?? tenants.data?.[0]?.id ?? '');
  const list = load(async s => (await get<Result<'listKeys'>>('/api/v1/api-keys', { tenant }, s)).items, c => !!c.actions, 10_000);
  const mayIssue = $derived(!!tenant && isSecureContext && may('POST ' + pathOf(tenant, 'any', 'issue')));
  const tones = { active: 'good', expired: 'wait', revoked: 'soft' };

  let client = $state('');
  let secret = $state('');
  let copied = $state(false);

  async function askWithSecret(actOf: (key: NewKey) => Act) {
    const key = await newKey();
    ask(actOf(key), () => { secret = key.secret; copied = false; client = ''; list.again(); });
  }

  function askToIssue(e: SubmitEvent) {
    e.preventDefault();
    void askWithSecret(key => issue(tenant, client.trim(), key));
  }
</script>

<h1 tabindex="-1">{t('apiKeys')}</h1>
{#if secret}
  <section class="card secret stack" role="status">
    <p>{say('secret')}</p>
    <div class="row">
      <code class="wrap">{secret}</code>
      <button type="button" class="small" onclick={async () => { copied = await copy(secret); }}>{copied ? t('copied') : t('copy.short')}</button>
    </div>
  </section>
{/if}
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
        <table class="folds" aria-label={t('apiKeys')}>
          <thead><tr><th>{say('client')}</th><th>{say('key')}</th><th>{say('accounts')}</th><th>{say('expires')}</th><th>{say('state')}</th><th><span class="hidden">{t('actions')}</span></th></tr></thead>
          <tbody>
            {#each keys as k}
              <tr>
                <td class="wide wrap">{k.client}</td>
                <td class="wide mono">{k.id}</td>
                <td class="wide wrap soft">{k.accounts?.join(', ') ?? say('accounts.all')}{k.readOnly ? ` · ${say('readOnly')}` : ''}</td>
                <td class="wide"><Time at={k.expires} absolute /></td>
                <td class="wide"><strong class={tones[k.state]}>{say(k.state)}</strong></td>
                <td class="wide end">
                  {#if !k.actionId}<span class="soft">{say('inFile')}</span>
                  {:else if k.state !== 'revoked'}
                    {#if mayIssue}<button type="button" class="small" onclick={() => askWithSecret(key => rotate(k, key))}>{say('rotate')}</button>{/if}
                    <ActButton class="small" act={revoke(k)} done={list.again}>{say('revoke')}</ActButton>
                  {/if}
                </td>
              </tr>
            {/each}
          </tbody>
        </table>
      {:else}<Empty title={say('none')}>{say('none.more')}</Empty>{/if}
    {/snippet}
  </Answer>
</section>

<style>
  .secret { padding: 1rem; margin-bottom: 1rem; }
  form { flex-wrap: nowrap; }
  strong { font-weight: 600; }
</style>
