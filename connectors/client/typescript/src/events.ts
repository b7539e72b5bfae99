import { Webhook } from 'standardwebhooks';

import type { Event } from './generated/types.js';

/** An event as the hub sends it. */
export type WireEvent = Pick<Event, 'id' | 'type' | 'timestamp'> & { data: unknown };

/** Returns the event of a delivery, or throws a WebhookVerificationError. `body` must be as it came. */
export function verifyWebhook(
  secret: string,
  body: string | Uint8Array,
  headers: Headers | Record<string, string | string[] | undefined>,
): Event {
  const entries = headers instanceof Headers ? [...headers] : Object.entries(headers);
  const texts = Object.fromEntries(entries.map(([name, value]) => [name, String(value ?? '')]));
  const text = typeof body === 'string' ? body : Buffer.from(body).toString();
  return eventOf(new Webhook(secret).verify(text, texts) as WireEvent);
}

/** Moves an event's data to `payment` or `batch`. An event of a later hub may have neither. */
export function eventOf({ data, ...envelope }: WireEvent): Event {
  const [subject = ''] = envelope.type.split('.');
  return { [subject]: data, ...envelope };
}
