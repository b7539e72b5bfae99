<script lang="ts">
  // How many payments of a batch have ended, as a bar and in numbers.
  import type { Batch } from '../api/types';
  import { count } from '../format';
  import { t } from '../texts/index.svelte';

  let { batch }: { batch: Batch } = $props();
  const ended = $derived(batch.successful + batch.failed + (batch.skipped ?? 0));
</script>

<span class="bar"><progress value={ended} max={batch.total} aria-label={t('batch.ended')}></progress><span class="small soft">{t('batch.of', { ended: count(ended), total: count(batch.total) })}</span></span>

<style>
  .bar { display: flex; align-items: center; gap: .6rem; }
  progress { flex: 1; min-width: 4rem; height: .5rem; accent-color: var(--link); }
  .small { white-space: nowrap; }
</style>
