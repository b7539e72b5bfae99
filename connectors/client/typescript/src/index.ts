// Calls payhub's payment API. Amounts are decimal strings, such as '10.50', because a number cannot hold them exactly.
export { WebhookVerificationError } from 'standardwebhooks';

export { Client } from './client.js';
export { ApiError, UnknownOutcomeError, WaitTimeoutError } from './errors.js';
export { verifyWebhook } from './events.js';
export type * from './generated/types.js';
export type { ClientOptions, Query, Upload } from './transport.js';
