// What is unsafe or missing in the installation.
import { get } from './call';

export interface Finding { check: string; level: 'error' | 'warning'; problem: string; fix: string }
export interface Expiry {
  kind: 'certificate' | 'peerCertificate' | 'apiKey' | 'signingKey' | 'peerKey';
  name: string;
  createdAt?: number;
  expiresAt?: number;
  failing?: boolean;
}
export interface Diagnosis { nodeId: number; findings: Finding[]; expiries?: Expiry[] }

export const diagnosis = (s: AbortSignal): Promise<Diagnosis> => get<Diagnosis>('/api/v1/doctor', {}, s);
