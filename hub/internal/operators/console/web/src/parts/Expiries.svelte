<script lang="ts">
  import type { Expiry } from '../api/doctor';
  import { clockNow } from '../clock.svelte';
  import { t } from '../texts/index.svelte';
  import Time from './Time.svelte';

  let { list }: { list: Expiry[] } = $props();
  const notice = 14 * 24 * 3600 * 1000;

  // The hub replaces a signing key by itself, so its date needs no attention.
  function within(e: Expiry, time: number): boolean {
    return e.kind !== 'signingKey' && e.expiresAt !== undefined && e.expiresAt - clockNow() < time;
  }
</script>

<section class="card">
  <header><h2>{t('expiry')}</h2><span class="soft small">{t('expiry.about')}</span></header>
  <div class="scroll"><table>
    <thead><tr>
      <th>{t('expiry.kind')}</th><th>{t('expiry.name')}</th><th>{t('expiry.created')}</th><th>{t('expiry.expires')}</th><th>{t('expiry.state')}</th>
    </tr></thead>
    <tbody>{#each list as e, i (i)}
      <tr>
        <td>{t(`expiry.${e.kind}`)}</td>
        <td class="mono">{e.name}</td>
        <td>{#if e.createdAt}<Time at={e.createdAt} absolute />{:else}<span class="soft">–</span>{/if}</td>
        <td>{#if e.expiresAt}<Time at={e.expiresAt} absolute />{:else}<span class="soft">–</span>{/if}</td>
        {#if e.failing}<td class="bad">{t('expiry.failing')}</td>
        {:else if !e.expiresAt}<td class="soft">{t('expiry.never')}</td>
        {:else if within(e, 0)}<td class="bad">{t('expiry.expired')} <Time at={e.expiresAt} /></td>
        {:else}
          <td class={{ wait: within(e, notice) }}>{t(e.kind === 'signingKey' ? 'expiry.rotates' : 'expiry.ends')} <Time at={e.expiresAt} /></td>
        {/if}
      </tr>
    {/each}</tbody>
  </table></div>
</section>
