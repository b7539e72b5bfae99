<script lang="ts">
  import { copy } from '../copy';
  import { t } from '../texts/index.svelte';

  let { value, what }: { value: string; what: string } = $props();
  let copied = $state(false);

  async function take() {
    copied = await copy(value);
    setTimeout(() => { copied = false; }, 1500);
  }
</script>

<span class="id"><span class="mono cut" title={value}>{value}</span><button class="plain" type="button" onclick={take} aria-label={t('copy', { what })} title={t('copy', { what })}>{#if copied}<svg viewBox="0 0 16 16" class="good" aria-hidden="true"><path d="m3 8.5 3.2 3.2L13 5" /></svg>{:else}<svg viewBox="0 0 16 16" aria-hidden="true"><rect x="5.5" y="5.5" width="8" height="8" rx="1.5" /><path d="M10.5 3.5v-1h-8v8h1" /></svg>{/if}</button></span>

<style>
  .id { display: inline-flex; align-items: center; max-width: 100%; vertical-align: bottom; }
  button { min-height: 1.5rem; min-width: 1.5rem; padding: 0 .3rem; color: var(--soft); }
  svg { width: .85rem; height: .85rem; fill: none; stroke: currentColor; stroke-width: 1.4; }
</style>
