/** Write payhub connectors in TypeScript: declare a `handler` and pass it to `run`. */
export { z } from 'zod';
export { type Callback, type CallbackOptions, Callbacks, type Payment, type Subject } from './callbacks.js';
export { handler } from './delivery.js';
export { connect } from './gateway.js';
export type { Handler, HandlerOptions, Job } from './handler.js';
export { decimal } from './json.js';
export { busy, done, fatal, notSent, type Outcome, rejected, unknown } from './outcomes.js';
export type { SecretProvider } from './secrets.js';
export { type Settings, settingsFromEnvironment } from './settings.js';
export { run, serve, type WorkerOptions } from './worker.js';
