<script lang="ts">
  import { untrack } from 'svelte';
  import { may } from '../api/access.svelte';
  import { exactly } from '../api/json';
  import { operator } from '../api/operator.svelte';
  import { Problem, problemOf } from '../api/problem';
  import { session } from '../api/session.svelte';
  import * as tasks from '../api/tasks';
  import { words } from '../format';
  import { load } from '../load.svelte';
  import Answer from '../parts/Answer.svelte';
  import Badge from '../parts/Badge.svelte';
  import Time from '../parts/Time.svelte';
  import Trouble from '../parts/Trouble.svelte';
  import { part, to } from '../route.svelte';
  import type { render } from '../task/form';
  import { t } from '../texts/index.svelte';

  let { id }: { id: string } = $props();
  const task = load(s => tasks.task(id, s), () => false, 1000);
  const content = load(s => tasks.content(id, s));
  const schema = $derived(content.data?.schema);
  const mine = $derived(task.data?.state === 'CREATED' && !!operator.name && task.data.assignee === operator.name);

  let name = $state(operator.name);
  let json = $state('{}');
  let busy = $state(false);
  let problem = $state.raw<Problem>();
  let form = $state.raw<Awaited<ReturnType<typeof render>>>();

  // The form is rendered once, so that a refresh does not discard what was typed.
  function showForm(container: HTMLElement) {
    const rendered = import('../task/form').then(m => m.render(container, schema!, content.data!.variables));
    rendered.then(f => { form = f; }, thrown => { problem = problemOf(thrown); });
    return () => void rendered.then(f => f.destroy(), () => {});
  }

  async function send(command: () => Promise<void>) {
    busy = true;
    problem = undefined;
    try { await command(); } catch (thrown) { problem = problemOf(thrown); }
    busy = false;
    task.again();
  }

  function claim(e: SubmitEvent) {
    e.preventDefault();
    if (!session.user) operator.name = name;
    void send(() => tasks.claim(id, operator.name));
  }

  const complete = () => send(async () => {
    const variables = schema ? form?.values() : exactly(json);
    if (variables === undefined) throw new Problem('refused', t('task.invalid'));
    await tasks.complete(id, variables);
  });
</script>

<Answer of={task}>
  {#snippet children(x)}
    {const isWorkable = $derived(x.state === 'CREATED' && may(`POST /v2/user-tasks/${id}/completion`))}
    <div class="stack">
      <header class="head">
        <div>
          <p class="small"><a href={to('/tasks')}>{t('tasks')}</a></p>
          <h1 tabindex="-1">{x.name || words(x.elementId)}</h1>
          <p class="row soft"><Badge kind="task" value={x.state} /><Time at={x.creationDate} /></p>
        </div>
        {#if isWorkable && x.assignee}
          <button type="button" disabled={busy} onclick={() => send(() => tasks.unassign(id))}>{t('task.unassign')}</button>
        {:else if isWorkable}
          <form class="row" onsubmit={claim}>
            {#if !session.user}<input required bind:value={name} aria-label={t('task.name')} placeholder={t('task.name')} />{/if}
            <button class="main" disabled={busy}>{t('task.claim')}</button>
          </form>
        {/if}
      </header>
      <section class="card pad">
        <dl class="facts">
          <dt>{t('task.assignee')}</dt><dd class="wrap">{x.assignee || '–'}</dd>
          <dt>{t('task.candidates')}</dt><dd class="wrap">{[...x.candidateGroups, ...x.candidateUsers].join(', ') || '–'}</dd>
          <dt>{t('task.priority')}</dt><dd>{x.priority}</dd>
          {#if x.dueDate}<dt>{t('task.due')}</dt><dd><Time at={x.dueDate} /></dd>{/if}
          {#if x.externalFormReference}<dt>{t('task.external')}</dt><dd class="wrap">{x.externalFormReference}</dd>{/if}
          <dt>{t('flow')}</dt><dd><a href={to('/instances/' + part(x.processInstanceKey))}>{x.processName || x.processDefinitionId}</a></dd>
        </dl>
      </section>
      <Answer of={content}>
        {#snippet children(c)}
          <div class="stack">
            <section class="card pad stack">
              <fieldset disabled={!mine}>
                {#if schema}<div class="form" {@attach node => untrack(() => showForm(node))}></div>
                {:else}<label><span>{t('task.json')}</span><textarea class="mono" rows="4" bind:value={json}></textarea></label>{/if}
              </fieldset>
              {#if problem}<Trouble {problem} />{/if}
              {#if isWorkable}
                <p class="row"><button type="button" class="main" disabled={!mine || busy || (!!schema && !form)} onclick={complete}>{t('task.complete')}</button>{#if !mine}<span class="soft">{t('task.claim.first')}</span>{/if}</p>
              {/if}
            </section>
            <details class="card pad" open={!schema}>
              <summary>{t('variables')}</summary>
              <dl class="facts">{#each c.variables as v (v.name)}<dt class="mono wrap">{v.name}</dt><dd class="mono wrap">{v.value}</dd>{/each}</dl>
            </details>
          </div>
        {/snippet}
      </Answer>
    </div>
  {/snippet}
</Answer>

<style>
  .head { display: flex; justify-content: space-between; align-items: end; gap: 1rem; flex-wrap: wrap; }
  .head p.row { margin-top: .3rem; }
  .head input { width: 11rem; }
  .pad { padding: .9rem 1rem; }
  fieldset { border: 0; margin: 0; padding: 0; min-width: 0; }
  /* form-js has a light theme only. */
  .form { color-scheme: light; --soft: #555e6c; background: #fff; color: #171b22; border-radius: 6px; padding: .25rem; }
  details dl { margin-top: .6rem; }
</style>
