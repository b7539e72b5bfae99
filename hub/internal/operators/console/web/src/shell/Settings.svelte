<script lang="ts">
  import { operator } from '../api/operator.svelte';
  import { session } from '../api/session.svelte';
  import Dialog from '../parts/Dialog.svelte';
  import { language, speak, t, type Language } from '../texts/index.svelte';
  import { appearance } from '../theme.svelte';
  let { close }: { close: () => void } = $props();
  const languages: [Language, string][] = [['en', 'English'], ['fr', 'Français']];
</script>

<Dialog title={t('settings')} {close}>
  <form class="stack" onsubmit={e => { e.preventDefault(); close(); }}>
    <fieldset><legend class="label">{t('settings.theme')}</legend>{#each appearance.known as k (k)}<label><input type="radio" name="theme" value={k} checked={appearance.theme === k} onchange={() => { appearance.theme = k; }} /> {t(`settings.theme.${k}`)}</label>{/each}</fieldset>
    <fieldset><legend class="label">{t('settings.language')}</legend>{#each languages as [l, name] (l)}<label lang={l}><input type="radio" name="language" value={l} checked={language() === l} onchange={() => speak(l)} /> {name}</label>{/each}</fieldset>
    {#if !session.user}<div><label for="operator" class="label">{t('settings.name')}</label><input id="operator" type="text" maxlength="128" autocomplete="off" value={operator.name} oninput={e => { operator.name = e.currentTarget.value; }} /><p class="soft small">{t('settings.name.hint')}</p></div>{/if}
    <div class="row"><button class="main">{t('close')}</button></div>
  </form>
</Dialog>

<style>
  form { padding-top: .75rem; }
  fieldset { border: 0; margin: 0; padding: 0; display: flex; flex-wrap: wrap; gap: .25rem 1.25rem; }
  legend { padding: 0; }
  .row { justify-content: flex-end; }
</style>
