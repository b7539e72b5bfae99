<script lang="ts">
  // The console is unmounted after a logout, so that no data stays on the screen.
  import { readRestrictions } from './api/access.svelte';
  import { currentUser } from './api/call';
  import { findDemo } from './api/demo.svelte';
  import { login, session } from './api/session.svelte';
  import App from './App.svelte';
  import { t } from './texts/index.svelte';

  void readRestrictions();
  // If this fails, the pages' own requests report the cause.
  currentUser().then(me => {
    session.start(me);
    if (!session.user) void findDemo();
  }, () => {});
</script>

{#if session.signedOut}
  <main>
    <h1>{t('session.ended')}</h1>
    <button type="button" class="main" onclick={login}>{t('session.login')}</button>
  </main>
{:else}<App />{/if}

<style>
  main { display: grid; gap: 1rem; place-content: center; justify-items: center; min-height: 70dvh; }
</style>
