<script lang="ts">
  // API keys, and what staff can do with each.
  import type { Snippet } from 'svelte';
  import { type ClientKey, revoke } from '../act/keys';
  import { part, to } from '../route.svelte';
  import { t } from '../texts/index.svelte';
  import { say } from '../texts/keys';
  import ActButton from './ActButton.svelte';
  import Time from './Time.svelte';

  let { keys, changed, buttons }: { keys: ClientKey[]; changed: () => void; buttons?: Snippet<[ClientKey]> } = $props();
  const tones = { active: 'good', expired: 'wait', revoked: 'soft' };
</script>

<table class="folds" aria-label={t('apiKeys')}>
  <thead><tr><th>{say('client')}</th><th>{say('key')}</th><th>{say('accounts')}</th><th>{say('expires')}</th><th>{say('state')}</th><th><span class="hidden">{t('actions')}</span></th></tr></thead>
  <tbody>
    {#each keys as k}
      <tr>
        <td class="wide wrap"><a href={to('/keys/' + part(k.client), { tenant: k.tenantId })}>{k.client}</a></td>
        <td class="wide mono">{k.id}</td>
        <td class="wide wrap soft">{k.accounts?.join(', ') ?? say('accounts.all')}{k.readOnly ? ` · ${say('readOnly')}` : ''}</td>
        <td class="wide"><Time at={k.expires} absolute /></td>
        <td class="wide"><strong class={tones[k.state]}>{say(k.state)}</strong></td>
        <td class="wide end">
          {#if !k.actionId}<span class="soft">{say('inFile')}</span>
          {:else if k.state !== 'revoked'}
            {@render buttons?.(k)}
            <ActButton class="small" act={revoke(k)} done={changed}>{say('revoke')}</ActButton>
          {/if}
        </td>
      </tr>
    {/each}
  </tbody>
</table>

<style>
  strong { font-weight: 600; }
  a { text-decoration: underline; }
</style>
