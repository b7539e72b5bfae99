// The driver of the TypeScript client. client_cases_test.go describes what it prints.
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';

import * as payhub from 'payhub-client';

interface Command {
  call: string;
  id: string;
  key: string;
  body: unknown;
  query?: payhub.Query;
  seconds: number;
  settings?: payhub.ClientOptions;
}

const shared = new payhub.Client({ url: process.env.HUB_URL ?? '', key: process.env.API_KEY, maxAttempts: 3 });

const payment = (p: payhub.Payment): string[] => [`${p.id} ${p.kind} ${p.state} ${p.amount}`];
const event = (e: payhub.Event): string => `${e.type} ${(e.payment ?? e.batch)?.id ?? '-'}`;

async function all<T>(items: AsyncIterable<T>, show: (item: T) => string[]): Promise<string[]> {
  const texts = [];
  for await (const item of items) texts.push(...show(item));
  return texts;
}

async function run({ call, id, key, body, query = {}, seconds, settings }: Command): Promise<string[]> {
  const hub = settings ? new payhub.Client({ ...settings, maxAttempts: 2 }) : shared;
  switch (call) {
    case 'upload':
      return [(await hub.uploadBatch(key, Readable.from([body]))).id];
    case 'result':
      return [await text(await hub.batchResult(id))];
    case 'create':
      return payment(await hub.createPayment(key, body as payhub.PaymentRequest));
    case 'confirm':
      return payment(await hub.confirm(id, body as payhub.ConfirmRequest));
    case 'cancel':
      return payment(await hub.cancel(id));
    case 'refund':
      return payment(await hub.refund(id, key, body as payhub.RefundRequest));
    case 'wait':
      return payment(await hub.wait(id, seconds * 1000));
    case 'payments':
      return all(hub.payments(query), payment);
    case 'balance':
      return hub.balance('ACCOUNT_ID', id).then((b) => [`${b.account} ${b.currency}`]);
    case 'statement':
      return all(hub.statement('ACCOUNT_ID', id, query), (e) => [`${e.payment} ${e.side} ${e.amount}`]);
    case 'events':
      return all(hub.events(query), (page) => [...page.items.map(event), `next ${page.next}`]);
    default:
      return [event(payhub.verifyWebhook(key, Buffer.from(body as string), query))];
  }
}

function describe(error: unknown): string {
  if (error instanceof payhub.ApiError) {
    return ['api', error.status, error.code, ...error.errors.map((e) => e.field)].join(' ');
  }
  if (error instanceof payhub.UnknownOutcomeError) return `unknown ${error.idempotencyKey ?? ''}`;
  if (error instanceof payhub.WaitTimeoutError) return 'timeout';
  if (error instanceof payhub.WebhookVerificationError) return 'signature';
  return `other ${String(error)}`;
}

for await (const line of createInterface({ input: process.stdin })) {
  try {
    console.log(JSON.stringify({ values: await run(JSON.parse(line) as Command) }));
  } catch (error) {
    console.log(JSON.stringify({ error: describe(error) }));
  }
}
