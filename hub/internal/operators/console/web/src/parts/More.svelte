<script lang="ts">
  // The way to the next page of a list, and back to its beginning.
  import { filter, route } from '../route.svelte';
  import { t } from '../texts/index.svelte';
  let { next }: { next?: string } = $props();
</script>

{#if next || route.query.get('after')}
  <nav class="row" aria-label={t('pages')}>
    {#if route.query.get('after')}<button type="button" onclick={() => filter({ after: '' })}>{t('pages.first')}</button>{/if}
    {#if next}<button type="button" onclick={() => { filter({ after: next }); scrollTo(0, 0); }}>{t('pages.next')}</button>{/if}
  </nav>
{/if}

<style>
  nav { padding: .6rem 1rem; border-top: 1px solid var(--line); justify-content: flex-end; }
</style>
