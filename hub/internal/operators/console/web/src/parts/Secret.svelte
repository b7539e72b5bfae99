<script lang="ts">
  import { copy } from '../copy';
  import { t } from '../texts/index.svelte';

  let { value }: { value: string } = $props();
  let copied = $state(false);
</script>

<div class="row">
  <code class="wrap">{value}</code>
  <button type="button" class="small" onclick={async () => { copied = await copy(value); }}>{copied ? t('copied') : t('copy.short')}</button>
</div>
