// The tenants' account systems and rails, with their health.
import { get } from './call';
import type { Result, Schemas } from './types';

export type Rail = Schemas['Rail'];
export type Place = Schemas['Place'];

export const rails = (s: AbortSignal) => get<Result<'listRails'>>('/api/v1/rails', {}, s);

export const placeName = (p: { tenantId?: string; rail?: string; system?: string }): string => [p.tenantId, p.rail ?? p.system].filter(Boolean).join('/');

export const places = (s: AbortSignal) => get<Result<'listPlaces'>>('/api/v1/places', {}, s);
