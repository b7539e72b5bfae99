/** All that a rail's adapter needs. Implement Rail, and pass it to serve. */
export { BusyError, UnauthorizedError, UnknownOutcomeError } from './errors.js';
export type * from './generated/rail.js';
export { Hub } from './hub.js';
export { money, parseJson } from './money.js';
export type * from './rail-base.js';
export { serve } from './rail-routes.js';
export * from './results.js';
export { traceHeaders } from './trace.js';
