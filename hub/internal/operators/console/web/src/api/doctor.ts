// What is unsafe or missing in the installation.
import { get } from './call';
import type { Result, Schemas } from './types';

export type Diagnosis = Schemas['Diagnosis'];
export type Expiry = NonNullable<Diagnosis['expiries']>[number];

export const diagnosis = (s: AbortSignal) => get<Result<'showDiagnosis'>>('/api/v1/doctor', {}, s);
