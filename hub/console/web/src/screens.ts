// The pages of the console: where each is, its title, and what shows it.
import type { Component } from 'svelte';
import type { Work } from './api/types';
import type { Loaded } from './load.svelte';
import type { Key } from './texts/index.svelte';
import Accounts from './screens/Accounts.svelte';
import Actions from './screens/Actions.svelte';
import Decision from './screens/Decision.svelte';
import Decisions from './screens/Decisions.svelte';
import Doctor from './screens/Doctor.svelte';
import Inbox from './screens/Inbox.svelte';
import Incidents from './screens/Incidents.svelte';
import Instance from './screens/Instance.svelte';
import Message from './screens/Message.svelte';
import Overview from './screens/Overview.svelte';
import Payment from './screens/Payment.svelte';
import Payments from './screens/Payments.svelte';
import Places from './screens/Places.svelte';
import Process from './screens/Process.svelte';
import Processes from './screens/Processes.svelte';
import Reconciliations from './screens/Reconciliations.svelte';
import Search from './screens/Search.svelte';
import Task from './screens/Task.svelte';
import Tasks from './screens/Tasks.svelte';
import Workers from './screens/Workers.svelte';

/** What every page is given, beside the parts of its path. */
export interface Given { work: Loaded<Work[]> }

/** The groups of the menu, by who uses their pages. */
export const menus = ['operations', 'finance', 'development', 'platform'] as const;

interface Page {
  path: string;
  title: Key;
  menu?: (typeof menus)[number];
  shows?: Component<any>;
  /** A page that few users open is loaded on demand, which keeps the first page small. */
  loads?: () => Promise<{ default: Component<any> }>;
}

export const pages: Page[] = [
  { path: '/', title: 'overview', menu: 'operations', shows: Overview },
  { path: '/payments', title: 'payments', menu: 'operations', shows: Payments },
  { path: '/batches', title: 'batches', menu: 'operations', loads: () => import('./screens/Batches.svelte') },
  { path: '/suspense', title: 'suspense', menu: 'operations', loads: () => import('./screens/Suspense.svelte') },
  { path: '/tasks', title: 'tasks', menu: 'operations', shows: Tasks },
  { path: '/inbox', title: 'inbox', menu: 'operations', shows: Inbox },
  { path: '/places', title: 'places', menu: 'operations', shows: Places },
  { path: '/actions', title: 'actions', menu: 'operations', shows: Actions },
  { path: '/reconciliations', title: 'reconciliations', menu: 'finance', shows: Reconciliations },
  { path: '/breaks', title: 'breaks', menu: 'finance', loads: () => import('./screens/Breaks.svelte') },
  { path: '/days', title: 'days', menu: 'finance', loads: () => import('./screens/Days.svelte') },
  { path: '/accounts', title: 'accounts', menu: 'finance', shows: Accounts },
  { path: '/processes', title: 'processes', menu: 'development', shows: Processes },
  { path: '/decisions', title: 'decisions', menu: 'development', shows: Decisions },
  { path: '/incidents', title: 'incidents', menu: 'platform', shows: Incidents },
  { path: '/workers', title: 'workers', menu: 'platform', shows: Workers },
  { path: '/cluster', title: 'cluster', menu: 'platform', loads: () => import('./screens/Cluster.svelte') },
  { path: '/rails', title: 'places', shows: Places }, // for bookmarks
  { path: '/payments/:id', title: 'payment', shows: Payment },
  { path: '/batches/:id', title: 'payment.batch', loads: () => import('./screens/Batch.svelte') },
  { path: '/tasks/:id', title: 'task', shows: Task },
  { path: '/reconciliations/:id', title: 'reconciliations', loads: () => import('./screens/Reconciliation.svelte') },
  { path: '/breaks/:id', title: 'break', loads: () => import('./screens/Break.svelte') },
  { path: '/days/:tenant/:date', title: 'days', loads: () => import('./screens/Day.svelte') },
  { path: '/instances/:id', title: 'instance', shows: Instance },
  { path: '/inbox/:id', title: 'message', shows: Message },
  { path: '/processes/:id', title: 'process', shows: Process },
  { path: '/decisions/:id', title: 'decision', shows: Decision },
  { path: '/actions/:id', title: 'action', loads: () => import('./screens/Action.svelte') },
  { path: '/doctor', title: 'doctor', shows: Doctor },
  { path: '/search', title: 'search', shows: Search },
];
