<script lang="ts">
  // A sentence that the server, a worker or a provider has only in English. In another language it is a technical detail, after lead.
  import { type Key, language, t } from '../texts/index.svelte';
  import Technical from './Technical.svelte';

  let { text = '', lead }: { text?: string; lead?: Key } = $props();
</script>

{#if language() === 'en'}{text}{:else}{lead ? t(lead) : ''}<Technical texts={[text]} />{/if}
