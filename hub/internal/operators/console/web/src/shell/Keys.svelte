<script lang="ts">
  import { known } from '../keys';
  import Dialog from '../parts/Dialog.svelte';
  import { t } from '../texts/index.svelte';
  let { close }: { close: () => void } = $props();
</script>

<Dialog title={t('keys')} {close}>
  <dl>{#each known as [key, what] (key)}<div><dt>{#each key.split(' ') as k, i (i)}<kbd>{k}</kbd>{/each}</dt><dd>{t(what)}</dd></div>{/each}</dl>
</Dialog>

<style>
  dl { columns: 2; column-gap: 2rem; padding-top: .75rem; }
  div { display: flex; gap: .75rem; align-items: baseline; padding: .3rem 0; break-inside: avoid; }
  dt { min-width: 4rem; }
  kbd { display: inline-block; min-width: 1.6rem; margin-right: .2rem; padding: .05rem .35rem; border: 1px solid var(--line); border-bottom-width: 2px; border-radius: 4px; text-align: center; font: var(--s) var(--mono); }
  @media (max-width: 30rem) { dl { columns: 1; } }
</style>
