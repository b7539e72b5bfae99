// Webhooks and their deliveries, as staff see them.
import { get, post, type Query } from './call';
import type { List, Result, Schemas } from './types';

export type Webhook = Schemas['Webhook'];
export type Delivery = Omit<Schemas['Delivery'], 'event'> & { event: { type: string; data: { id: string; amount?: string; currency?: string } } };

const id = encodeURIComponent;
const logOf = (w: Webhook) => `/api/v1/webhooks/${id(w.tenantId)}/${id(w.id)}/deliveries`;

export const webhooks = async (q: Query, s: AbortSignal) => (await get<Result<'listWebhooks'>>('/api/v1/webhooks', q, s)).items;
export const deliveries = (w: Webhook, q: Query, s: AbortSignal) => get<List<Delivery>>(logOf(w), q, s);
export const resendPath = (w: Webhook, event: string) => `${logOf(w)}/${id(event)}/resend`;
export const resend = (w: Webhook, event: string) => post<Delivery>(resendPath(w, event), undefined);
