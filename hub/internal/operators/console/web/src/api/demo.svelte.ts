// The demo of payhub dev --demo. The console looks for it only on a hub without authentication.
import { get } from './call';

/** The ids of what the demo has left for the visitor. */
export interface DemoWork { payroll: string; deposit: string; doubt: string; break: string }

/** It has neither member while the hub is being filled. */
interface Status { work?: DemoWork; error?: string }

let status = $state.raw<Status>();

export const demo = { get status() { return status; } };

/** Any other hub responds with 404. */
export const findDemo = () => get<Status>('/sim/demo').then(found => { status = found; }, () => {});
