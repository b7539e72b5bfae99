<script lang="ts">
  import * as payhub from '../api/payhub';
  import { load } from '../load.svelte';
  import { named, t } from '../texts/index.svelte';
  import Answer from './Answer.svelte';
  import Time from './Time.svelte';

  let { id }: { id: string } = $props();
  const story = load(s => payhub.timeline(id, s), c => !!(c.transfers?.some(x => x.processInstanceKey === id) || c.actions), 5000);
</script>

<section class="card" aria-label={t('story')}>
  <header><h2>{t('story')}</h2></header>
  <Answer of={story} lines={4}>
    {#snippet children(x)}
      <ol class="small">
        {#each x.timeline as e, i (i)}
          <li class:waits={e.kind === 'wait'}>
            <span class="soft"><Time at={e.at} absolute /></span>
            <span class="soft">{named('story', e.kind)}</span>
            <span class="what wrap">
              <span lang="en">{e.text}</span>
              {#if e.times}({t('story.times', { n: e.times })}){/if}
              {#if e.until}{t('story.until')} <Time at={e.until} absolute />{/if}
              {#if e.by}{t('story.by', { name: e.by })}{/if}
              {#if e.reference}<span class="mono soft">[{e.reference}]</span>{/if}
              {#if e.detail}<span class="soft">{t('item.quoted', { text: e.detail })}</span>{/if}
            </span>
          </li>
        {/each}
        {#each x.failedStarts ?? [] as start, i (i)}
          <li><span class="what wrap">{t('story.failedStart', { name: start.name, code: start.failure.code })} <span class="soft">{start.failure.message}</span></span></li>
        {/each}
        {#if x.incomplete}<li class="soft">{t('record.incomplete')}</li>{/if}
      </ol>
    {/snippet}
  </Answer>
</section>

<style>
  ol { padding: .6rem 1rem; }
  li { display: flex; flex-wrap: wrap; gap: 0 .75rem; padding: .2rem 0; }
  li > :nth-child(2) { min-width: 5rem; }
  .what { flex: 1 1 16rem; min-width: 0; }
  .waits { font-weight: 600; }
</style>
