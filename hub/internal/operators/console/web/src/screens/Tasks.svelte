<script lang="ts">
  import { operator } from '../api/operator.svelte';
  import * as tasks from '../api/tasks';
  import { words } from '../format';
  import { load } from '../load.svelte';
  import Answer from '../parts/Answer.svelte';
  import Badge from '../parts/Badge.svelte';
  import Empty from '../parts/Empty.svelte';
  import More from '../parts/More.svelte';
  import TaskPayment from '../parts/TaskPayment.svelte';
  import Time from '../parts/Time.svelte';
  import { rows } from '../rows';
  import { filter, part, route, to } from '../route.svelte';
  import { t } from '../texts/index.svelte';

  const view = $derived(route.query.get('view') ?? 'open');
  const list = load(s => tasks.list(view, operator.name, route.query.get('after') ?? '', s), () => false, 3000);
</script>

<h1 tabindex="-1">{t('tasks')}</h1>
<section class="card">
  <header>
    <select aria-label={t('tasks.view')} value={view} onchange={e => filter({ view: e.currentTarget.value, after: '' })}>
      {#each ['open', 'mine', 'unassigned', 'ended'] as const as v (v)}<option value={v}>{t(`tasks.${v}`)}</option>{/each}
    </select>
  </header>
  <Answer of={list}>
    {#snippet children(found)}
      {#if found.items.length}
        <table class="folds" {@attach rows} aria-label={t('tasks')}>
          <thead><tr><th>{t('payment.state')}</th><th>{t('task')}</th><th class="end">{t('payment.amount')}</th><th>{t('payment')}</th><th>{t('task.assignee')}</th><th class="end">{t('task.priority')}</th><th class="end">{t('task.due')}</th><th class="end">{t('task.created')}</th></tr></thead>
          <tbody>
            {#each found.items as task (task.userTaskKey)}
              {const candidates = $derived([...task.candidateGroups, ...task.candidateUsers].join(', '))}
              <tr class="leads">
                <td><Badge kind="task" value={task.state} /></td>
                <td class="name"><a data-lead class="cut" href={to('/tasks/' + part(task.userTaskKey))}>{task.name || words(task.elementId)}</a><span class="soft small cut">{task.processName || task.processDefinitionId}</span></td>
                <TaskPayment instance={task.processInstanceKey} />
                <td class="wrap">{#if task.assignee}{task.assignee}{:else if candidates}<span class="soft">{t('task.offered', { candidates })}</span>{/if}</td>
                <td class="end" data-label={t('task.priority')}>{task.priority}</td>
                <td class="end" data-label={task.dueDate && t('task.due')}>{#if task.dueDate}<Time at={task.dueDate} />{/if}</td>
                <td class="end soft push"><Time at={task.creationDate} /></td>
              </tr>
            {/each}
          </tbody>
        </table>
      {:else}<Empty title={t('tasks.none')}><p>{t('tasks.none.more')}</p></Empty>{/if}
      <More next={found.items.length === tasks.pageSize && found.page.totalItems > tasks.pageSize ? found.page.endCursor : undefined} />
    {/snippet}
  </Answer>
</section>

<style>
  select { width: auto; }
  .name { max-width: 24rem; }
  .name a, .name span { display: block; }
</style>
