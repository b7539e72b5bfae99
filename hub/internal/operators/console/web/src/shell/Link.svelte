<script lang="ts">
  // What is wrong between this page and payhub, and what to do.
  import { connection } from '../api/connection.svelte';
  import { login } from '../api/session.svelte';
  import { clockNow } from '../clock.svelte';
  import { relative } from '../format';
  import { t } from '../texts/index.svelte';
</script>

{#if connection.state === 'lost'}
  <div class="link" role="alert"><strong>{t('problem.lost')}</strong> {t('link.lost', { time: relative(connection.since, clockNow()) })}</div>
{:else if connection.state === 'ended'}
  <div class="link" role="alert"><strong>{t('problem.session')}</strong> <button type="button" onclick={login}>{t('session.login')}</button></div>
{/if}

<style>
  .link { position: sticky; top: 3.25rem; z-index: 4; display: flex; flex-wrap: wrap; gap: .5rem; align-items: center; padding: .5rem 1.25rem; background: var(--wait-back); border-bottom: 1px solid var(--wait); }
  strong { color: var(--wait); }
</style>
