<script lang="ts">
  // One process instance as it was at any of its steps: the diagram, what happened, what it waits for, its variables.
  import { evaluations } from '../api/decisions';
  import * as payhub from '../api/payhub';
  import { ofInstance as tasksOf } from '../api/tasks';
  import type { Incident, Variable } from '../api/types';
  import { clockNow } from '../clock.svelte';
  import Evaluations from '../decision/Evaluations.svelte';
  import { exact, relative, words } from '../format';
  import { load } from '../load.svelte';
  import Answer from '../parts/Answer.svelte';
  import { to } from '../route.svelte';
  import { t } from '../texts/index.svelte';
  import Diagram from './Diagram.svelte';
  import { replay, tells, type Token, tokens } from './path';
  import Timeline from './Timeline.svelte';
  import Variables from './Variables.svelte';
  import Said from '../parts/Said.svelte';
  import type { Model, Sign } from './viewer';

  let { instance, change, resolve, move, known = false }: { instance: string; /** It is on a payment's page, which shows the incidents itself and has no engineer's terms. */ known?: boolean; change?: (v: Variable) => void; resolve?: (i: Incident) => void; move?: (token: Token, to: string, title: string) => void } = $props();

  const about = load(
    async s => { const [detail, history] = await Promise.all([payhub.instance(instance, s), payhub.history(instance, s)]); return { detail, events: history.items }; },
    c => !!(c.transfers?.some(x => x.processInstanceKey === instance) || c.incidents?.some(x => x.processInstanceKey === instance)), 5000);
  // A suspended timer is due at no date, and has an incident instead.
  const timers = $derived(about.data?.detail.timers.filter(timer => !isNaN(new Date(timer.dueAt).getTime())) ?? []);

  let model = $state.raw<Model>({ names: new Map(), lines: [], places: [] });
  let chosen = $state<number>(); // none: now
  const events = $derived(about.data?.events ?? []);
  const at = $derived(chosen === undefined ? events.length : Math.min(chosen, events.length));
  const stops = $derived(events.flatMap((e, i) => (tells(e) ? [i + 1] : [])));
  const standing = $derived(replay(events, at, model.lines));
  const name = (id: string) => model.names.get(id) ?? words(id);
  /** The element to keep in view. */
  const near = $derived.by(() => {
    const entered = events.slice(0, at).filter(e => e.kind === 'ENTERED' && e.type !== 'PROCESS').map(e => e.elementId ?? '');
    return [...standing.stuck][0] ?? entered.findLast(id => standing.active.has(id)) ?? entered.at(-1);
  });
  /** Tasks and evaluations are queried only for an instance that has such elements. */
  const has = (type: string) => events.some(e => e.type === type);
  const hasTasks = $derived(has('USER_TASK'));
  const hasDecisions = $derived(has('BUSINESS_RULE_TASK'));
  const tasks = load(async s => (hasTasks ? (await tasksOf(instance, s)).items : []), () => false, 5000);
  const decided = load(async s => (hasDecisions ? (await evaluations({ processInstanceKey: instance }, '', s)).items : []), () => false, 5000);
  const open = $derived(about.data?.detail.incidents.filter(i => !i.resolvedAt) ?? []);

  // Moving a token: which one, then where to, on the diagram or from the lists.
  let moving = $state(false);
  let chosenToken = $state('');
  let goal = $state('');
  const there = $derived(tokens(events));
  const token = $derived(there.find(x => x.key === chosenToken) ?? (there.length === 1 ? there[0] : undefined));
  function picked(element: string) {
    if (!moving) return;
    if (!token) chosenToken = there.find(x => x.elementId === element)?.key ?? '';
    else if (model.places.includes(element)) go(element);
  }
  function go(target: string) {
    if (token) move?.(token, target, `${name(token.elementId)} → ${name(target)}`);
    stopMoving();
  }
  function stopMoving() { moving = false; chosenToken = goal = ''; }

  const marks = $derived([
    ...(moving && token ? [[token.elementId, 'chosen'] as [string, string]] : []),
    ...[...standing.done, ...standing.lines].map((id): [string, string] => [id, 'went']),
    ...[...standing.ended].filter(id => !standing.done.has(id) && !standing.active.has(id)).map((id): [string, string] => [id, 'terminated']),
    ...[...standing.active.keys()].map((id): [string, string] => [id, 'here']),
    ...[...standing.stuck].map((id): [string, string] => [id, 'stuck']),
  ]);
  const signs = $derived.by(() => {
    const all: Sign[] = [];
    for (const [element, n] of standing.times) if (n > 1) all.push({ element, text: `${n}×`, title: t('flow.times', { n }), tone: 'calm', side: 'start' });
    for (const [element, n] of standing.active) if (n > 1) all.push({ element, text: String(n), title: t('flow.active', { n }), tone: 'busy', side: 'end' });
    for (const element of standing.stuck) all.push({ element, text: '!', title: open.find(i => i.elementId === element)?.errorMessage ?? t('flow.stuck'), tone: 'bad', side: 'end' });
    if (at === events.length) {
      for (const timer of timers) all.push({ element: timer.elementId, text: relative(timer.dueAt, clockNow()), title: exact(timer.dueAt), tone: 'wait', side: 'end' });
    }
    return all;
  });

  function slide(e: globalThis.Event) {
    const i = Number((e.currentTarget as HTMLInputElement).value);
    chosen = i >= stops.length - 1 ? undefined : stops[i];
  }
  const place = $derived(Math.max(0, stops.findLastIndex(s => s <= at)));
</script>

<Answer of={about} lines={8}>
  {#snippet children({ detail })}
    {const jobs = $derived(known ? [] : detail.jobs.filter(j => j.retries > 0))}
    {#if (open.length && !known) || timers.length || detail.subscriptions.length || jobs.length || tasks.data?.length}
      <ul class="waits" aria-label={t('flow.waits')}>
        {#each known ? [] : open as i (i.incidentKey)}
          <li class="bad"><span class="wrap"><strong>{t('flow.incident', { name: name(i.elementId) })}</strong> <Said text={i.errorMessage} /></span>{#if resolve}<button type="button" onclick={() => resolve(i)}>{t('act.incident')}</button>{/if}</li>
        {/each}
        {#each jobs as j (j.jobKey)}
          <li><span class="wrap"><strong>{name(j.elementId)}</strong> {j.worker && (j.deadline ?? 0) > clockNow() ? t('flow.job.leased', { worker: j.worker }) : t('flow.job.open', { type: j.type })}{j.errorMessage ? ' ' + t('flow.job.last', { error: j.errorMessage }) : ''}</span></li>
        {/each}
        {#each tasks.data ?? [] as task (task.userTaskKey)}
          <li><span class="wrap"><strong>{name(task.elementId)}</strong> {t('flow.task')}</span><a class="button" href={to('/tasks/' + task.userTaskKey)}>{t('flow.task.open')}</a></li>
        {/each}
        {#each detail.subscriptions as s (s.messageSubscriptionKey)}
          <li><span class="wrap"><strong>{name(s.elementId)}</strong> {t('flow.message', { name: s.messageName })} <code>{s.correlationKey}</code></span></li>
        {/each}
        {#each timers as timer (timer.timerKey)}
          <li><span class="wrap"><strong>{name(timer.elementId)}</strong> <span title={exact(timer.dueAt)}>{t('flow.timer', { time: relative(timer.dueAt, clockNow()) })}</span></span></li>
        {/each}
      </ul>
    {/if}
    {#if moving}
      <div class="moving" role="group" aria-label={t('flow.move')}>
        <p role="status">{token ? t('flow.move.where', { name: name(token.elementId) }) : t('flow.move.which')}</p>
        {#if there.length > 1}<label>{t('flow.move.token')} <select bind:value={chosenToken}><option value=""></option>{#each there as x (x.key)}<option value={x.key}>{name(x.elementId)}</option>{/each}</select></label>{/if}
        <label>{t('flow.move.to')} <select bind:value={goal}><option value=""></option>{#each model.places as id (id)}<option value={id}>{name(id)}</option>{/each}</select></label>
        <button type="button" class="main" disabled={!token || !goal} onclick={() => go(goal)}>{t('flow.move.next')}</button>
        <button type="button" onclick={stopMoving}>{t('cancel')}</button>
      </div>
    {/if}
    <div class={['flow', { known }]}>
      <div class="picture">
        <Diagram definition={detail.processDefinitionKey} process={detail.processDefinitionId} {marks} {signs} label={t('flow.label', { process: words(detail.processDefinitionId), places: [...standing.active.keys()].map(name).join(', ') || t('flow.over') })} ready={m => { model = m; }} reveal={near} {picked}>
          {#snippet tool()}{#if move && detail.state === 'ACTIVE' && chosen === undefined && there.length}<button type="button" aria-pressed={moving} onclick={() => (moving ? stopMoving() : (moving = true))}>{t('flow.move')}</button>{/if}{/snippet}
        </Diagram>
      </div>
      <Timeline {events} names={model.names} {at} errors={!known} choose={n => { chosen = n >= events.length ? undefined : n; }} />
    </div>
    <div class="slider">
      <label for="step">{t('flow.step')}</label>
      <input id="step" type="range" min="0" max={Math.max(0, stops.length - 1)} value={place} oninput={slide} aria-valuetext={t('flow.step.of', { n: place + 1, all: stops.length })} />
      <span class="soft small">{t('flow.step.of', { n: place + 1, all: stops.length })}</span>
      <button type="button" disabled={chosen === undefined} onclick={() => { chosen = undefined; }}>{t('flow.now')}</button>
    </div>
    {#if decided.data?.length}<details open><summary>{t('decisions')} <span class="count">{decided.data.length}</span></summary><Evaluations evaluations={decided.data} /></details>{/if}
    <details class="technical">
      <summary>{chosen === undefined ? t('variables') : t('variables.then')} <span class="count">{standing.variables.length}</span></summary>
      <Variables variables={standing.variables} names={model.names} change={detail.state === 'ACTIVE' && chosen === undefined ? change : undefined} />
    </details>
  {/snippet}
</Answer>

<style>
  .waits { max-height: 14rem; overflow-y: auto; border-bottom: 1px solid var(--line); }
  .waits li { display: flex; align-items: center; justify-content: space-between; gap: 1rem; padding: .5rem 1rem; border-left: 3px solid var(--link); }
  .waits li + li { border-top: 1px solid var(--line); }
  .waits li.bad { border-left-color: var(--bad); background: var(--bad-back); color: var(--text); }
  .moving { display: flex; flex-wrap: wrap; gap: .5rem 1rem; align-items: center; padding: .6rem 1rem; background: var(--info-back); border-bottom: 1px solid var(--line); }
  .moving p { flex: 1 1 14rem; }
  .moving label { display: flex; white-space: nowrap; gap: .5rem; align-items: center; }
  .moving select { max-width: 14rem; }
  .flow { display: grid; grid-template-columns: minmax(0, 1fr) 19rem; height: 34rem; }
  .flow > :global(ol) { border-left: 1px solid var(--line); }
  /* A payment's page has its timeline above, so the diagram gets the whole width. */
  .known { grid-template-columns: minmax(0, 1fr); grid-template-rows: 32rem auto; height: auto; }
  .known > :global(ol) { border-left: 0; border-top: 1px solid var(--line); max-height: 11rem; }
  .slider { display: grid; grid-template-columns: auto minmax(0, 1fr) auto auto; gap: .75rem; align-items: center; padding: .6rem 1rem; border-top: 1px solid var(--line); }
  .slider label { font-size: var(--s); color: var(--soft); }
  input { width: 100%; }
  details { border-top: 1px solid var(--line); }
  summary { padding: .7rem 1rem; cursor: pointer; font-weight: 600; }
  @media (max-width: 64rem) {
    .flow { grid-template-columns: minmax(0, 1fr); height: auto; }
    .known { grid-template-rows: none; }
    .picture { height: 18rem; }
    .flow > :global(ol) { border-left: 0; border-top: 1px solid var(--line); max-height: 20rem; }
  }
</style>
