/** The payment and the W3C trace context of the request that is being served. */
import { AsyncLocalStorage } from 'node:async_hooks';
import type { IncomingHttpHeaders } from 'node:http';

const current = new AsyncLocalStorage<{ payment?: string; traceparent?: string; tracestate?: string }>();

function valid(value: unknown, format: RegExp): string | undefined {
  return typeof value === 'string' && format.test(value) ? value : undefined;
}

/** Runs a call as a part of a request. It ignores a malformed header. */
export function traced<T>(headers: IncomingHttpHeaders, call: () => T): T {
  const context = {
    payment: valid(headers['payhub-transaction-id'], /^[\w.:%-]{1,128}$/),
    traceparent: valid(headers.traceparent, /^00-[0-9a-f]{32}-[0-9a-f]{16}-[0-9a-f]{2}$/),
    tracestate: valid(headers.tracestate, /^[ -~]{1,512}$/),
  };
  return current.run(context, call);
}

/** Returns the headers that continue the trace of the current request, for a call to the provider. */
export function traceHeaders(): Record<string, string> {
  const { traceparent, tracestate } = current.getStore() ?? {};
  return { ...(traceparent && { traceparent }), ...(tracestate && { tracestate }) };
}

/** Logs a line that begins with the current payment and trace. */
export function warn(message: string): void {
  const { payment, traceparent } = current.getStore() ?? {};
  const ids = [payment && `transactionId=${payment}`, traceparent && `traceId=${traceparent.slice(3, 35)}`];
  const named = ids.filter(Boolean).join(' ');
  console.warn(named ? `[${named}] ${message}` : message);
}
