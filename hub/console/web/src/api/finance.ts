// Breaks, day closes and the built-in ledger's accounts.
import { get, type Query } from './call';
import type { Break } from './reconciliations';
import type { Action, Booking, List, Sum } from './types';

export type Resolution = 'compensate' | 'refund' | 'dismiss';

export interface BreakCase {
  id: string;
  tenantId: string;
  date: string;
  reconciliationId: string;
  state: 'OPEN' | 'CLEARED' | 'CLOSED';
  owner?: string;
  openedAt: number;
  closedAt?: number;
  closedBy?: string;
  break: Break;
  actions: Resolution[];
  booked?: boolean;
  reversed?: boolean;
  notes?: { actionId: string; at: number; by: string; what: string; assignee?: string; text: string }[];
}

export const movements = ['in', 'out', 'refunds', 'fees', 'suspense', 'transfers', 'adjustments'] as const;

export type Position = Record<(typeof movements)[number] | 'inFlight', Sum> & {
  place: string; currency: string; opening: string; closing: string; statementBalance?: string; difference?: string;
};

export interface Signature { actionId: string; preparedBy: string; preparedAt: number; signedBy: string; signedAt: number }

export interface Day { date: string; state: 'DRAFT' | 'PENDING' | 'SIGNED'; signature?: Signature; changed?: boolean }

export interface DayClose extends Day {
  tenantId: string;
  timeZone: string;
  reconciliationId: string;
  readAt: number;
  endsAt: number;
  positions: Position[];
  changes: (Sum & { place: string; currency: string; category: string; bookedOn?: string })[];
  journal: { ledgerAccount: string; currency: string; debit?: string; credit?: string; memo: string }[];
  entries?: (Sum & { date: string; place: string; currency: string; category: string })[];
  openItems?: { place: string; currency: string; date?: string; reference: string; amount: string; breakId?: string }[];
  openBreaks: number;
  withoutStatement: string[];
  warnings: string[];
  obstacle?: string;
  pending?: Action;
}

export interface Account {
  account: string;
  displayName: string;
  currency: string;
  aliases?: { partyIdType: string; partyIdentifier: string }[];
  status: string;
  balance: string;
  held: string;
  available: string;
}

export interface Tenant { id: string; ledger: boolean }

const v1 = '/api/v1/';
const id = encodeURIComponent;

export const tenants = async (s: AbortSignal) => (await get<List<Tenant>>(v1 + 'tenants', {}, s)).items;

export const breaks = (q: Query, s: AbortSignal) => get<List<BreakCase>>(v1 + 'breaks', q, s);
export const breakCase = (key: string, s: AbortSignal) => get<BreakCase>(v1 + 'breaks/' + id(key), {}, s);

export const dayPath = (tenant: string, date: string) => `${v1}day-closes/${id(tenant)}/${id(date)}`;
export const days = (tenant: string, q: Query, s: AbortSignal) => get<List<Day>>(v1 + 'day-closes/' + id(tenant), q, s);
export const day = (tenant: string, date: string, s: AbortSignal) => get<DayClose>(dayPath(tenant, date), {}, s);

export interface DayItem { reference: string; amount: string; processInstanceKey?: string; breakId?: string; descriptionText?: string }
export const dayItems = (d: DayClose, q: Query, s: AbortSignal) => get<List<DayItem>>(dayPath(d.tenantId, d.date) + '/items', q, s);

export type Rule = Required<Booking> & { breakId: string };
export const rulesPath = (tenant: string) => `${v1}booking-rules/${id(tenant)}`;
export const rules = async (tenant: string, s: AbortSignal) => (await get<List<Rule>>(rulesPath(tenant), {}, s)).items;

export const accountsPath = (tenant: string) => `${v1}ledgers/${id(tenant)}/accounts`;
export const accounts = (tenant: string, after: string, s: AbortSignal) => get<List<Account>>(accountsPath(tenant), { after }, s);
