/** All that an account system's adapter needs. Implement AccountSystem, and pass it to serve. */
export * from './ams-base.js';
export { serve } from './ams-routes.js';
export { BusyError } from './errors.js';
export type * from './generated/ams.js';
export { parseJson } from './money.js';
export { traceHeaders } from './trace.js';
