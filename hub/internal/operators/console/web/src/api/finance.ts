// Breaks, day closes and the built-in ledger's accounts.
import { get, type Query } from './call';
import type { Result, Schemas } from './types';

export type BreakCase = Schemas['BreakCase'];
export type Day = Schemas['DayLine'];
export type DayClose = Schemas['DayClose'];
export type DayItem = Schemas['DayItem'];
export type Rule = Schemas['BookingRule'];
export type Account = Schemas['LedgerAccount'];
export type Resolution = BreakCase['actions'][number];
/** What the signature of a day fixes. */
export type DayFigures = Omit<DayClose, 'state' | 'changes' | 'journal'>;
export type Position = DayClose['positions'][number];
export type Tenant = Result<'listTenants'>['items'][number];

export const movements = ['in', 'out', 'refunds', 'fees', 'suspense', 'transfers', 'adjustments'] as const;

const v1 = '/api/v1/';
const id = encodeURIComponent;

export const tenants = async (s: AbortSignal) => (await get<Result<'listTenants'>>(v1 + 'tenants', {}, s)).items;

export const breaks = (q: Query, s: AbortSignal) => get<Result<'listBreakCases'>>(v1 + 'breaks', q, s);
export const breakCase = (key: string, s: AbortSignal) => get<Result<'showBreakCase'>>(v1 + 'breaks/' + id(key), {}, s);

export const dayPath = (tenant: string, date: string) => `${v1}day-closes/${id(tenant)}/${id(date)}`;
export const days = (tenant: string, q: Query, s: AbortSignal) => get<Result<'listDayCloses'>>(v1 + 'day-closes/' + id(tenant), q, s);
export const day = (tenant: string, date: string, s: AbortSignal) => get<Result<'showDayClose'>>(dayPath(tenant, date), {}, s);

export const dayItems = (d: DayFigures, q: Query, s: AbortSignal) => get<Result<'listDayItems'>>(dayPath(d.tenantId, d.date) + '/items', q, s);

export const rulesPath = (tenant: string) => `${v1}booking-rules/${id(tenant)}`;
export const rules = async (tenant: string, s: AbortSignal) => (await get<Result<'listBookingRules'>>(rulesPath(tenant), {}, s)).items;

export const accountsPath = (tenant: string) => `${v1}ledgers/${id(tenant)}/accounts`;
export const accounts = (tenant: string, after: string, s: AbortSignal) => get<Result<'listAccounts'>>(accountsPath(tenant), { after }, s);
