// The payouts that a rail takes as one request or file.
import { get, post } from './call';
import type { Result, Schemas } from './types';

export type Submission = Schemas['Submission'];

type Named = Pick<Submission, 'tenantId' | 'rail' | 'id'>;

/** The path of a submission's page, and below /api/v1 that of its resource. */
export const pathOf = (s: Named): string => '/submissions/' + [s.tenantId, s.rail, s.id].map(encodeURIComponent).join('/');

export const submissions = (s: AbortSignal) => get<Result<'listSubmissions'>>('/api/v1/submissions', {}, s);
export const submission = (x: Named, after: string | undefined, s: AbortSignal) => get<Result<'showSubmission'>>('/api/v1' + pathOf(x), { after }, s);

/** Saves the file of a submission, which counts as a copy. */
export async function download(x: Named) {
  const file = await post<Result<'downloadSubmission'>>(`/api/v1${pathOf(x)}/download`, {});
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([Uint8Array.from(atob(file.content), c => c.charCodeAt(0))]));
  link.download = file.name;
  link.click();
}
