<script lang="ts">
  // What is wrong, with whom and where.
  import Technical from '../parts/Technical.svelte';
  import { type Described, detailsOf, headlineOf, partiesOf, technicalOf } from './item';

  let { item, page }: { item: Described; page?: string } = $props();
</script>

<p class="wrap headline">{#if page}<a href={page}>{headlineOf(item)}</a>{:else}{headlineOf(item)}{/if}</p>
{#if partiesOf(item)}<p class="wrap">{partiesOf(item)}</p>{/if}
{#each detailsOf(item) as [label, value] (label)}<p class="wrap detail"><span class="soft">{label}</span> {value}</p>{/each}
<Technical texts={[technicalOf(item)]} />

<style>
  .headline { font-weight: 600; }
  .detail { display: -webkit-box; -webkit-box-orient: vertical; -webkit-line-clamp: 4; line-clamp: 4; overflow: hidden; }
</style>
