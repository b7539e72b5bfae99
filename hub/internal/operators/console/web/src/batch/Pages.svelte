<script lang="ts">
  // Turns the numbered pages of a batch's rows.
  import { t } from '../texts/index.svelte';

  let { page = $bindable(), pages }: { page: number; pages: number } = $props();
</script>

{#if pages > 1}
  <div class="row">
    <button type="button" disabled={page <= 1} onclick={() => page--}>{t('pages.previous')}</button>
    <span class="soft">{page} / {pages}</span>
    <button type="button" disabled={page >= pages} onclick={() => page++}>{t('pages.next')}</button>
  </div>
{/if}
