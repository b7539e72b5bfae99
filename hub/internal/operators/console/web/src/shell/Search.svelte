<script lang="ts">
  import { go, route, to } from '../route.svelte';
  import { t } from '../texts/index.svelte';

  let text = $state('');
  $effect(() => { text = route.path === '/search' ? route.query.get('q') ?? '' : ''; });
  function submit(e: SubmitEvent) {
    e.preventDefault();
    if (text.trim()) go(to('/search', { q: text.trim() }));
  }
</script>

<form role="search" onsubmit={submit}>
  <svg viewBox="0 0 16 16" aria-hidden="true"><circle cx="7" cy="7" r="4.5" /><path d="m10.5 10.5 3.5 3.5" /></svg>
  <input id="search" type="search" autocomplete="off" spellcheck="false" maxlength="640" enterkeyhint="search" bind:value={text} placeholder={t('search.hint')} aria-label={t('search.label')} aria-keyshortcuts="/" />
  <kbd aria-hidden="true">/</kbd>
</form>

<style>
  form { position: relative; flex: 1; max-width: 38rem; }
  input { padding-left: 2.1rem !important; background: var(--sunk) !important; border-color: transparent !important; text-overflow: ellipsis; }
  input:focus { background: var(--card) !important; }
  svg { position: absolute; left: .65rem; top: .55rem; width: .95rem; height: .95rem; fill: none; stroke: var(--soft); stroke-width: 1.5; stroke-linecap: round; }
  kbd { position: absolute; right: .5rem; top: .4rem; padding: 0 .4rem; border: 1px solid var(--line); border-radius: 4px; font: var(--xs)/1.15rem var(--mono); color: var(--soft); background: var(--card); }
  input:focus ~ kbd { display: none; }
  @media (max-width: 60rem) { kbd { display: none; } }
</style>
