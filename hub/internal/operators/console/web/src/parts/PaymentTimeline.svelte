<script lang="ts">
  // The past of a payment. Its page shows the current waits at the top.
  import type { Schemas } from '../api/types';
  import { duration, money } from '../format';
  import type { Loaded } from '../load.svelte';
  import { reasonOf } from '../reasons';
  import { part, to } from '../route.svelte';
  import { language, named, t } from '../texts/index.svelte';
  import { textOf } from '../timeline';
  import Answer from './Answer.svelte';
  import Outcome from './Outcome.svelte';
  import Technical from './Technical.svelte';
  import Time from './Time.svelte';

  let { story }: { story: Loaded<Schemas['Timeline']> } = $props();
</script>

<section class="card" aria-label={t('story')}>
  <header><h2>{t('story')}</h2></header>
  <Answer of={story} lines={4}>
    {#snippet children(x)}
      <ol class="small">
        {#each x.timeline.filter(e => e.kind !== 'wait') as e, i (i)}
          <li class={e.kind}>
            <span class="soft"><Time at={e.at} absolute /></span>
            <span class="soft kind">{named('story', e.kind)}</span>
            <span class="what wrap">
              <span class="text">{textOf(e)}</span>
              {#if e.took}{t('story.took', { time: duration(e.took) })}{/if}
              {#if e.times}({t(e.kind === 'delivery' ? 'story.attempts' : 'story.times', { n: e.times })}){/if}
              {#if e.by}<span class="soft">{t('story.by', { name: e.by })}</span>{/if}
              {#if e.until}<span class="soft">{t('story.again')} <Time at={e.until} absolute /></span>{/if}
              {#if e.reference && e.kind === 'sequel'}<a class="mono" href={to('/payments/' + part(e.reference))}>{e.reference}</a>
              {:else if e.reference}<span class="mono soft">[{e.reference}]</span>{/if}
              {#if e.kind === 'action' && e.detail && !e.by}
                <span class="soft"><Outcome of={{ done: e.wording?.text === 'entry.action.DONE', detail: e.detail, fact: e.result }} /></span>
              {:else if e.detail && (e.kind === 'action' || language() === 'en')}<span class="soft">{t('item.quoted', { text: e.detail })}</span>
              {:else}<span class="soft">{reasonOf(e.code)}</span><Technical texts={[e.detail]} />{/if}
            </span>
            {#if e.amount}<span class="whole">{money(e.amount.amount, e.amount.currency)}</span>{/if}
          </li>
        {/each}
        {#each x.failedStarts ?? [] as start, i (i)}
          <li><span class="what wrap">{t('story.failedStart', { name: start.name })} <span class="soft">{reasonOf(start.failure.code)}<Technical texts={[start.failure.message]} /></span></span></li>
        {/each}
        {#if x.incomplete}<li class="soft">{t('record.incomplete')}</li>{/if}
      </ol>
    {/snippet}
  </Answer>
</section>

<style>
  ol { padding: .6rem 1rem; }
  li { display: flex; flex-wrap: wrap; gap: 0 .75rem; padding: .2rem 0; }
  .kind { min-width: 5rem; }
  .what { flex: 1 1 16rem; min-width: 0; }
  .outcome .text, .sequel .text { font-weight: 600; }
</style>
