<script lang="ts">
  // The demo's guide: all five things on the overview, and elsewhere the one that the page belongs to.
  import { demo, findDemo } from '../api/demo.svelte';
  import { operator } from '../api/operator.svelte';
  import { Problem } from '../api/problem';
  import { load } from '../load.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { route, to } from '../route.svelte';
  import { say } from '../texts/demo';
  import { actors, type Thing, things } from './things';

  if (!actors.some(a => a === operator.name)) operator.name = 'operator';

  const work = $derived(demo.status?.work);
  const error = $derived(demo.status?.error);
  const list = load(async s => (work ? things(work, s) : []), c => !!(c.actions || c.transfers), 3000, found => !found?.length || found.some(x => !x.done));
  const all = $derived(list.data ?? []);
  const onOverview = $derived(route.path === '/');
  const shown = $derived(onOverview ? all : all.filter(x => x.page === route.path));

  $effect(() => {
    if (work || error) return;
    const timer = setInterval(findDemo, 1000);
    return () => clearInterval(timer);
  });
</script>

{#snippet next(thing: Thing)}
  {#if thing.done}<strong class="good">{say('done')}</strong>
  {:else if thing.approval}<a class="button" href={to(thing.approval)} onclick={() => { operator.name = 'approver'; }}>{say('approve')}</a>
  {:else if onOverview}<a class="button" href={to(thing.page)} onclick={() => { operator.name = thing.actor; }}>{say('start')}</a>{/if}
{/snippet}

<section class="card" aria-label={say('demo')}>
  <header>
    <h2>{#if onOverview}{say('tour')}{:else}<a href={to('/')}>{say('tour')}</a>{/if}</h2>
    <p class="soft about">{say('progress', { n: all.filter(x => x.done).length })} · {say('about')}</p>
    <div class="row" role="group" aria-label={say('actor')}>
      <span class="soft">{say('actor')}</span>
      {#each actors as actor (actor)}
        <button type="button" class={{ main: operator.name === actor }} aria-pressed={operator.name === actor} onclick={() => { operator.name = actor; }}>{say(actor)}</button>
      {/each}
    </div>
  </header>
  {#if error}<Trouble problem={new Problem('failed', error)} />
  {:else if !work}<p class="soft pulse note" role="status">{say('filling')}</p>
  {:else if list.problem && list.problem.kind !== 'lost'}<Trouble problem={list.problem} again={list.again} />{/if}
  <ol>
    {#each shown as thing (thing.name)}
      <li>
        <span class={['count', { done: thing.done }]} aria-hidden="true">{thing.done ? '✓' : all.indexOf(thing) + 1}</span>
        <p><strong>{say(thing.name)}</strong> <span class="soft">{say(`${thing.name}.how`)}</span></p>
        <div>{@render next(thing)}</div>
      </li>
    {/each}
  </ol>
  {#if all.length && all.every(x => x.done)}
    <div class="note next">
      <h3>{say('next')}</h3>
      <ul>
        <li><a href={to('/')}>{say('next.work')}</a></li>
        <li><a href="/docs" target="_blank">{say('next.api')}</a></li>
        <li>{say('next.own')} <code>payhub dev</code></li>
      </ul>
    </div>
  {/if}
</section>

<style>
  section { border-color: var(--press); overflow: hidden; }
  section > header { background: var(--info-back); border-bottom: 0; row-gap: .3rem; }
  section > header h2 { margin-right: 0; font-size: inherit; }
  .about { margin-right: auto; }
  .note { padding: .6rem 1rem; }
  .next { border-top: 1px solid var(--line); }
  .next ul { list-style: disc; padding-left: 1.2rem; }
  ol li { display: grid; grid-template-columns: auto minmax(0, 1fr) auto; align-items: center; gap: .3rem .75rem; min-height: 2.9rem; padding: .4rem 1rem; border-top: 1px solid var(--line); }
  li strong { font-weight: 600; }
  li p strong { margin-right: .3rem; }
  .done { color: var(--good); background: var(--good-back); }
  @media (max-width: 44rem) {
    ol li { grid-template-columns: auto minmax(0, 1fr); align-items: baseline; padding-block: .6rem; }
    li p strong { display: block; }
    li div { grid-column: 2; }
  }
</style>
