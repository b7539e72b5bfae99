// The payouts that a rail takes as one request or file.
import { get, post } from './call';
import type { List } from './types';

type Money = { amount: string; currency: string };

export interface Submission {
  tenantId: string;
  rail: string;
  id: string;
  state: string;
  reason?: string;
  batchId?: string;
  formerId?: string;
  count: number;
  total?: Money;
  openedAt: string;
  executionDate?: string;
  deadline?: string;
  copies: number;
  hasFile: boolean;
  decisions: ('received' | 'resend' | 'done' | 'rejected')[];
}

export interface SubmissionDetail extends Submission {
  members: { transactionId: string; payeeName?: string; payee: { partyIdentifier: string }; amount: Money; state?: string; reason?: string }[];
  next?: number;
}

type Named = Pick<Submission, 'tenantId' | 'rail' | 'id'>;

/** The path of a submission's page, and below /api/v1 that of its resource. */
export const pathOf = (s: Named): string => '/submissions/' + [s.tenantId, s.rail, s.id].map(encodeURIComponent).join('/');

export const submissions = (s: AbortSignal) => get<List<Submission>>('/api/v1/submissions', {}, s);
export const submission = (x: Named, after: string | undefined, s: AbortSignal) => get<SubmissionDetail>('/api/v1' + pathOf(x), { after }, s);

/** Saves the file of a submission, which counts as a copy. */
export async function download(x: Named) {
  const file = await post<{ name: string; content: string }>(`/api/v1${pathOf(x)}/download`, {});
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([Uint8Array.from(atob(file.content), c => c.charCodeAt(0))]));
  link.download = file.name;
  link.click();
}
