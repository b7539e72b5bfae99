<script lang="ts">
  // The server's own English sentences, for an engineer or the provider's support.
  import { t } from '../texts/index.svelte';

  let { texts, open = false }: { texts: (string | undefined)[]; open?: boolean } = $props();
  const given = $derived([...new Set(texts.filter(Boolean))]);
</script>

{#if given.length}
  <details class="technical soft small" {open}><summary>{t('technical')}</summary>{#each given as text (text)}<p class="wrap" lang="en">{text}</p>{/each}</details>
{/if}

<style>
  summary { cursor: pointer; }
</style>
