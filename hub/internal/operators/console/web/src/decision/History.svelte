<script lang="ts">
  // The evaluations that match a filter, newest first.
  import * as decisions from '../api/decisions';
  import { load } from '../load.svelte';
  import Answer from '../parts/Answer.svelte';
  import Empty from '../parts/Empty.svelte';
  import More from '../parts/More.svelte';
  import { route } from '../route.svelte';
  import { t } from '../texts/index.svelte';
  import Evaluations from './Evaluations.svelte';

  let { filter }: { filter: object } = $props();
  const list = load(s => decisions.evaluations(filter, route.query.get('after') ?? '', s), () => false, 5000);
</script>

<section class="card"><header><h2>{t('evaluations')}</h2></header>
  <Answer of={list}>
    {#snippet children({ items, page })}
      {#if items.length}<Evaluations evaluations={items} />{:else}<Empty title={t('evaluations.none')} />{/if}
      <More next={items.length === decisions.pageSize ? page.endCursor : undefined} />
    {/snippet}
  </Answer>
</section>
