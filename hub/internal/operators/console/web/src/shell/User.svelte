<script lang="ts">
  import { logout } from '../api/call';
  import { type Problem, problemOf } from '../api/problem';
  import { session, type User } from '../api/session.svelte';
  import Dialog from '../parts/Dialog.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { t } from '../texts/index.svelte';

  let { user }: { user: User } = $props();
  let problem = $state.raw<Problem>();
  const name = $derived(user.displayName || user.username);
  const tenants = $derived((user.tenants ?? []).map(x => (typeof x === 'string' ? x : x.tenantId)));
  const title = $derived([
    t('session.user', { name: user.username }),
    user.roles?.length && `${t('session.roles')}: ${user.roles.join(', ')}`,
    tenants.length && `${t('session.tenants')}: ${tenants.join(', ')}`,
  ].filter(Boolean).join('\n'));
</script>

<span class="cut" {title}>{name}</span>
{#if user.canLogout}<button type="button" onclick={() => session.leave(logout).catch(thrown => { problem = problemOf(thrown); })}>{t('session.logout')}</button>{/if}
{#if problem}<Dialog title={t('session.logout')} close={() => { problem = undefined; }}><Trouble {problem} /></Dialog>{/if}

<style>
  span { max-width: 14rem; margin: 0 .6rem; font-weight: 600; }
  @media (max-width: 44rem) { span { display: none; } }
</style>
