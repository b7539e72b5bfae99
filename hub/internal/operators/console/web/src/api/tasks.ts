// User tasks, from the engine's REST API.
import { engine } from './call';

export interface Task {
  userTaskKey: string;
  name?: string;
  elementId: string;
  state: string;
  assignee?: string;
  candidateGroups: string[];
  candidateUsers: string[];
  priority: number;
  creationDate: string;
  dueDate?: string;
  externalFormReference?: string;
  processName?: string;
  processDefinitionId: string;
  processInstanceKey: string;
}

export interface TaskPage { items: Task[]; page: { totalItems: number; endCursor?: string } }
export interface TaskVariable { name: string; value: string }

export const pageSize = 50;
const at = (key: string) => '/user-tasks/' + encodeURIComponent(key);

export function list(view: string, me: string, after: string, s: AbortSignal) {
  const ended = ['COMPLETED', 'CANCELED'];
  if (view === 'mine' && !me) return Promise.resolve<TaskPage>({ items: [], page: { totalItems: 0 } });
  const assignee = view === 'mine' ? me : view === 'unassigned' ? { $exists: false } : undefined;
  return engine<TaskPage>('POST', '/user-tasks/search', {
    filter: { state: view === 'ended' ? { $in: ended } : { $notIn: ended }, assignee },
    sort: [view === 'ended' ? { field: 'completionDate', order: 'DESC' } : { field: 'creationDate' }],
    page: { limit: pageSize, after },
  }, s);
}

/** The open tasks of a process instance. */
export const ofInstance = (processInstanceKey: string, s: AbortSignal) =>
  engine<TaskPage>('POST', '/user-tasks/search', { filter: { processInstanceKey, state: 'CREATED' }, page: { limit: pageSize } }, s);

export const task = (key: string, s: AbortSignal) => engine<Task>('GET', at(key), undefined, s);

/** The task's form, if it has one, and the variables that it sees. */
export async function content(key: string, s: AbortSignal) {
  const [form, variables] = await Promise.all([
    engine<{ schema: string } | undefined>('GET', at(key) + '/form', undefined, s),
    engine<{ items: TaskVariable[] }>('POST', at(key) + '/variables/search', { page: { limit: 1000 } }, s),
  ]);
  return { schema: form?.schema, variables: variables.items };
}

export const claim = (key: string, assignee: string) => engine<void>('POST', at(key) + '/assignment', { assignee, allowOverride: false });
export const unassign = (key: string) => engine<void>('DELETE', at(key) + '/assignee');
export const complete = (key: string, variables: unknown) => engine<void>('POST', at(key) + '/completion', { variables });
