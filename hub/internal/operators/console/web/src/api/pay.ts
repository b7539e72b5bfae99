// The payment API, as hub/internal/clients/v1/rest/openapi.yaml has it. Its caller needs the role payment-client.
import { get, post } from './call';
import { usable } from './json';
import type { Amount, State } from './types';

export const partyTypes = ['MSISDN', 'ACCOUNT_ID', 'IBAN', 'EMAIL', 'ALIAS', 'BUSINESS', 'PERSONAL_ID', 'DEVICE'] as const;

export interface Party { type: string; id: string; institution?: string; name?: string }
export interface Order { from: Party; to: Party; amount: string; currency: string; description?: string; confirm: true }
export interface Quote { version: number; payeeName?: string; total: Amount; payeeAmount: Amount }

export interface Payment {
  id: string; state: State; from: Party; to: Party; amount: string; currency: string;
  fees: (Amount & { bearer: 'PAYER' | 'PAYEE' })[];
  nextAction?: { type: string; quote?: Quote };
  failure?: { code: string; message: string; party?: 'from' | 'to' };
}

const id = encodeURIComponent;
const of = (tenant: string) => ({ 'Platform-TenantId': tenant });
const waiting = (tenant: string) => ({ ...of(tenant), Prefer: 'wait=5' });

export const orderHeaders = (tenant: string, key: string) => ({ ...waiting(tenant), 'Idempotency-Key': key });
export const create = (tenant: string, key: string, order: Order) => post<Payment>('/v1/payments', order, {}, orderHeaders(tenant, key));
export const payment = (tenant: string, key: string) => get<Payment>('/v1/payments/' + id(key), {}, undefined, usable, of(tenant));
export const confirm = (tenant: string, key: string, quoteVersion: number) =>
  post<Payment>(`/v1/payments/${id(key)}/confirm`, { quoteVersion }, {}, waiting(tenant));
export const cancel = (tenant: string, key: string) => post<Payment>(`/v1/payments/${id(key)}/cancel`, {}, {}, waiting(tenant));
