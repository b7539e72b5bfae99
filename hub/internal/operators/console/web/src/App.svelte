<script lang="ts">
  import { onMount, tick } from 'svelte';
  import ActDialog from './act/ActDialog.svelte';
  import { asking, stopAsking } from './act/ask.svelte';
  import { isDenied, limitTo, may } from './api/access.svelte';
  import { demo } from './api/demo.svelte';
  import { follow } from './api/live.svelte';
  import * as payhub from './api/payhub';
  import { problemOf } from './api/problem';
  import { session } from './api/session.svelte';
  import Keys from './shell/Keys.svelte';
  import Link from './shell/Link.svelte';
  import Search from './shell/Search.svelte';
  import Settings from './shell/Settings.svelte';
  import User from './shell/User.svelte';
  import { pressed } from './keys';
  import { load } from './load.svelte';
  import Empty from './parts/Empty.svelte';
  import Lazy from './parts/Lazy.svelte';
  import Trouble from './parts/Trouble.svelte';
  import { followLinks, go, match, route, to } from './route.svelte';
  import { menus, needsOf, pages } from './screens';
  import { t } from './texts/index.svelte';

  let menu = $state(false);
  let open = $state<'keys' | 'settings'>();
  limitTo(() => []);
  const work = load(async s => (may('GET /api/v1/work') ? payhub.work(s) : []), c => !!(c.actions || c.incidents), 5000);

  /** The kind of open work that each entry of the menu counts. */
  const counted: Record<string, string> = {
    '/payments': 'doubts', '/batches': 'batches', '/suspense': 'suspense', '/tasks': 'tasks', '/inbox': 'exceptions', '/places': 'placesDown',
    '/actions': 'approvals', '/breaks': 'breaks', '/incidents': 'incidents',
  };
  const countOf = (path: string) => work.data?.find(w => w.kind === counted[path])?.count;
  const found = $derived.by(() => {
    for (const page of pages) {
      const parts = match(page.path);
      if (parts) return { page, parts };
    }
    return undefined;
  });
  const entriesOf = (group: string) => pages.filter(p => p.menu === group && !isDenied(needsOf(p)));
  const current = (path: string) => route.path === path || (path !== '/' && route.path.startsWith(path + '/'));

  onMount(() => {
    const unfollow = follow();
    // The drawing's code is loaded when nothing else is to be done, so that the first diagram is there at once.
    (window.requestIdleCallback ?? setTimeout)(() => void import('./flow/viewer').catch(() => {}));
    return unfollow;
  });

  // After a move the focus is at the title of the new page, where a screen reader goes on.
  $effect(() => {
    if (!route.moves) return;
    menu = false;
    void tick().then(() => document.querySelector<HTMLElement>('main h1')?.focus({ preventScroll: true }));
  });

  const keys = (e: KeyboardEvent) => pressed(e, { keys: () => { open = 'keys'; }, go: path => go(to(path)) });
</script>

<svelte:document onclick={followLinks} onkeydown={keys} />
<svelte:head><title>{found ? t(found.page.title) : t('missing')} · payhub</title></svelte:head>

<a class="skip" href="#main" onclick={e => { e.preventDefault(); document.querySelector<HTMLElement>('main h1')?.focus(); }}>{t('skip')}</a>
<header class="top">
  <button type="button" class="plain menu" aria-expanded={menu} aria-controls="menu" onclick={() => { menu = !menu; }}><svg viewBox="0 0 16 16" aria-hidden="true"><path d="M2 4h12M2 8h12M2 12h12" /></svg><span class="hidden">{t('menu')}</span></button>
  <a class="name" href={to('/')}><svg viewBox="0 0 32 32" aria-hidden="true"><rect width="32" height="32" rx="8" /><path d="M8 12h13l-4-4m7 12H11l4 4" /></svg><span>payhub</span></a>
  {#if !isDenied('GET /api/v1/search')}<Search />{/if}
  <div class="row tools">
    <button type="button" class="plain" onclick={() => { open = 'keys'; }} aria-label={t('keys')} title={t('keys')}>?</button>
    <button type="button" class="plain" onclick={() => { open = 'settings'; }} aria-label={t('settings')} title={t('settings')}><svg viewBox="0 0 16 16" aria-hidden="true"><path d="M1.5 4.5h7m3 0h3M1.5 11.5h3m3 0h7" /><circle cx="10" cy="4.5" r="1.6" /><circle cx="6" cy="11.5" r="1.6" /></svg></button>
    {#if session.user}<User user={session.user} />{/if}
  </div>
</header>
<Link />
<div class="frame">
  <nav id="menu" class={{ open: menu }} aria-label={t('menu')}>
    {#each menus.filter(group => entriesOf(group).length) as group (group)}
      <p class="group" id="menu-{group}">{t(`menu.${group}`)}</p>
      <ul aria-labelledby="menu-{group}">
        {#each entriesOf(group) as p (p.path)}
          <li><a href={to(p.path)} aria-current={current(p.path) ? 'page' : undefined}>{t(p.title)}{#if countOf(p.path)}<span class="count {['/incidents', '/places'].includes(p.path) ? 'bad' : 'wait'}">{countOf(p.path)}</span>{/if}</a></li>
        {/each}
      </ul>
    {/each}
  </nav>
  <main id="main">
    {#if demo.status}<Lazy code={() => import('./demo/Demo.svelte')} given={{}} />{/if}
    {#key route.path}
      {#if found && isDenied(needsOf(found.page))}
        <h1 tabindex="-1">{t('denied')}</h1>
        <div class="card"><Empty title={t('denied.title')} /></div>
      {:else if found}
        {const Page = $derived(found.page.shows)}
        {const code = $derived(found.page.loads)}
        <svelte:boundary onerror={thrown => console.error(thrown)}>
          {#if code}<Lazy {code} given={{ ...found.parts, work }} />{:else}<Page {...found.parts} {work} />{/if}
          {#snippet failed(thrown, reset)}<h1 tabindex="-1">{t('broken')}</h1><Trouble problem={problemOf(thrown)} again={reset} />{/snippet}
        </svelte:boundary>
      {:else}
        <h1 tabindex="-1">{t('missing')}</h1>
        <div class="card"><Empty title={t('missing.title')}><a href={to('/')}>{t('overview')}</a></Empty></div>
      {/if}
    {/key}
  </main>
</div>
{#if open === 'keys'}<Keys close={() => { open = undefined; }} />{/if}
{#if open === 'settings'}<Settings close={() => { open = undefined; }} />{/if}
{#if asking.now}{#key asking.now}<ActDialog act={asking.now.act} done={asking.now.done} close={stopAsking} />{/key}{/if}

<style>
  .skip { position: fixed; left: .5rem; top: -4rem; z-index: 9; padding: .5rem 1rem; background: var(--card); border: 1px solid var(--line); border-radius: 6px; }
  .skip:focus { top: .5rem; }
  .top { position: sticky; top: 0; z-index: 5; display: flex; align-items: center; gap: 1rem; height: 3.25rem; padding: 0 1.25rem; background: var(--card); border-bottom: 1px solid var(--line); }
  .name { display: flex; align-items: center; gap: .55rem; width: 12.25rem; color: var(--text); font-weight: 700; font-size: var(--l); letter-spacing: -.01em; }
  .name:hover { text-decoration: none; }
  .name svg { width: 1.5rem; height: 1.5rem; fill: #1f5fbf; }
  .name path { fill: none; stroke: #fff; stroke-width: 3; stroke-linecap: round; stroke-linejoin: round; }
  .tools { margin-left: auto; flex-wrap: nowrap; gap: 0; }
  .tools > button, .menu { width: 2.1rem; font-weight: 600; color: var(--soft); }
  .tools svg, .menu svg { width: 1.1rem; height: 1.1rem; flex: none; fill: none; stroke: currentColor; stroke-width: 1.5; stroke-linecap: round; }
  .menu { display: none; }
  .frame { display: grid; grid-template-columns: 14rem minmax(0, 1fr); }
  nav { position: sticky; top: 3.25rem; height: calc(100dvh - 3.25rem); padding: 1rem .65rem; overflow-y: auto; }
  .group { padding: 0 .65rem .2rem; font-size: var(--s); font-weight: 650; }
  ul + .group { margin-top: .8rem; }
  li a { display: flex; justify-content: space-between; align-items: center; min-height: 2.1rem; padding: .25rem .65rem; border-radius: 6px; color: var(--soft); }
  li a:hover { background: var(--sunk); text-decoration: none; }
  li a[aria-current] { background: var(--sunk); color: var(--text); font-weight: 600; }
  main { display: grid; gap: 1rem; align-content: start; min-height: calc(100dvh - 3.25rem); padding: 1.25rem 1.5rem 4rem .5rem; max-width: 88rem; }
  main > :global(*) { min-width: 0; }
  @media (max-width: 60rem) {
    .menu { display: inline-flex; }
    .top { gap: .5rem; padding: 0 .6rem; }
    .name { width: auto; }
    .name span { display: none; }
    .frame { grid-template-columns: minmax(0, 1fr); }
    nav { display: none; position: fixed; inset: 3.25rem 0 auto; z-index: 4; height: auto; max-height: calc(100dvh - 3.25rem); background: var(--card); border-bottom: 1px solid var(--line); box-shadow: 0 12px 24px #0003; }
    nav.open { display: block; }
    li a { min-height: 2.75rem; }
    main { padding: 1rem .75rem 3rem; }
  }
</style>
