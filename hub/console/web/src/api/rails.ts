// The tenants' account systems and rails, with their health.
import { get } from './call';
import type { List } from './types';

export interface Rail {
  tenantId: string;
  id: string;
  kind: string;
  state: 'up' | 'down' | 'paused' | 'idle';
  pause?: { by?: string; reason: string };
  balance?: { available: { amount: string; currency: string }; low: boolean; at: string };
  calls: number;
  p50Millis: number;
  p99Millis: number;
  done: number;
  rejected: number;
  open: number;
  inDoubt: number;
}

export const rails = (s: AbortSignal) => get<List<Rail>>('/api/v1/rails', {}, s);

export interface Place {
  tenantId: string;
  /** Absent for an account system. */
  rail?: string;
  /** The id of a further account system. */
  system?: string;
  kind: string;
  state: Rail['state'];
  backlog: number;
  /** The backlog is a lower bound. */
  partial?: boolean;
  oldestWaiting?: { transactionId: string; acceptedAt: string };
  lastError?: string;
  lastErrorAt?: string;
}

export const placeName = (p: { tenantId?: string; rail?: string; system?: string }): string => [p.tenantId, p.rail ?? p.system].filter(Boolean).join('/');

export const places = (s: AbortSignal) => get<List<Place>>('/api/v1/places', {}, s);
