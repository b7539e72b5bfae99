// The pages of the console: where each is, its title, and what shows it.
import type { Component } from 'svelte';
import type { Work } from './api/types';
import type { Loaded } from './load.svelte';
import type { Key } from './texts/index.svelte';
import Actions from './screens/Actions.svelte';
import Overview from './screens/Overview.svelte';
import Payments from './screens/Payments.svelte';
import Search from './screens/Search.svelte';

/** What every page is given, beside the parts of its path. */
export interface Given { work: Loaded<Work[]> }

/** The groups of the menu, by who uses their pages. */
export const menus = ['operations', 'finance', 'development', 'platform'] as const;

interface Page {
  path: string;
  title: Key;
  menu?: (typeof menus)[number];
  /** The request without which the page is of no use. By default, that is any of the operations API. */
  needs?: string;
  shows?: Component<any>;
  /** A page that few users open is loaded on demand, which keeps the first page small. */
  loads?: () => Promise<{ default: Component<any> }>;
}

const later = (name: keyof typeof import('./screens/later')) => async () => ({ default: (await import('./screens/later'))[name] });

export const needsOf = (page: Page): string => page.needs ?? 'GET /api/v1/overview';

export const pages: Page[] = [
  { path: '/', title: 'overview', menu: 'operations', shows: Overview },
  { path: '/payments', title: 'payments', menu: 'operations', shows: Payments },
  { path: '/pay', title: 'pay', menu: 'operations', loads: later('Pay'), needs: 'POST /v1/payments' },
  { path: '/batches', title: 'batches', menu: 'operations', loads: later('Batches') },
  { path: '/suspense', title: 'suspense', menu: 'operations', loads: later('Suspense') },
  { path: '/tasks', title: 'tasks', menu: 'operations', loads: later('Tasks'), needs: 'POST /v2/user-tasks/search' },
  { path: '/inbox', title: 'inbox', menu: 'operations', loads: later('Inbox') },
  { path: '/places', title: 'places', menu: 'operations', loads: later('Places') },
  { path: '/actions', title: 'actions', menu: 'operations', shows: Actions, needs: 'GET /api/v1/actions' },
  { path: '/reconciliations', title: 'reconciliations', menu: 'finance', loads: later('Reconciliations') },
  { path: '/breaks', title: 'breaks', menu: 'finance', loads: later('Breaks') },
  { path: '/days', title: 'days', menu: 'finance', loads: later('Days') },
  { path: '/accounts', title: 'accounts', menu: 'finance', loads: later('Accounts'), needs: 'GET /api/v1/ledgers/*/accounts' },
  { path: '/processes', title: 'processes', menu: 'development', loads: later('Processes') },
  { path: '/decisions', title: 'decisions', menu: 'development', loads: later('Decisions'), needs: 'POST /v2/decision-definitions/search' },
  { path: '/webhooks', title: 'webhooks', menu: 'development', loads: later('Webhooks') },
  { path: '/keys', title: 'apiKeys', menu: 'development', loads: later('ApiKeys') },
  { path: '/incidents', title: 'incidents', menu: 'platform', loads: later('Incidents') },
  { path: '/workers', title: 'workers', menu: 'platform', loads: later('Workers') },
  { path: '/cluster', title: 'cluster', menu: 'platform', loads: later('Cluster'), needs: 'GET /api/v1/cluster' },
  { path: '/rails', title: 'places', loads: later('Places') }, // for bookmarks
  { path: '/payments/:id', title: 'payment', loads: () => import('./screens/Payment.svelte') },
  { path: '/batches/:id', title: 'payment.batch', loads: later('Batch') },
  { path: '/keys/:id', title: 'apiKeys', loads: later('ApiKey') },
  { path: '/tasks/:id', title: 'task', loads: later('Task') },
  { path: '/reconciliations/:id', title: 'reconciliations', loads: later('Reconciliation') },
  { path: '/breaks/:id', title: 'break', loads: later('Break') },
  { path: '/days/:tenant/:date', title: 'days', loads: later('Day') },
  { path: '/accounts/:tenant/:account', title: 'accounts.account', loads: later('Account'), needs: 'GET /api/v1/ledgers/*/accounts' },
  { path: '/submissions/:tenant/:rail/:id', title: 'submission', loads: later('Submission') },
  { path: '/instances/:id', title: 'instance', loads: later('Instance') },
  { path: '/inbox/:id', title: 'message', loads: later('Message') },
  { path: '/processes/:id', title: 'process', loads: later('Process') },
  { path: '/decisions/:id', title: 'decision', loads: later('Decision') },
  { path: '/actions/:id', title: 'action', loads: later('Action'), needs: 'GET /api/v1/actions' },
  { path: '/doctor', title: 'doctor', loads: later('Doctor'), needs: 'GET /api/v1/doctor' },
  { path: '/search', title: 'search', shows: Search },
];
