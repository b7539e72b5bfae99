/** Shows the SDK's behaviour to behaviour_test.go: it posts each job to the test, which responds with the outcome. */
import * as sdk from 'payhub-connector';
import { z } from 'payhub-connector';

const { targetUrl } = sdk.settingsFromEnvironment();
const callbacks = new sdk.Callbacks({
  rail: 'acme',
  baseUrl: 'https://connector.example/acme/',
  key: Buffer.alloc(32, 'k'),
  hubUrl: targetUrl,
});
const input = z.object({
  amount: sdk.decimal,
  token: z.string().nullish(),
  note: z.string().nullish(),
  count: z.int().nullish(),
  urgent: z.boolean().nullish(),
  businessKey: z.string().max(8).nullish(),
});

function call(step: string): (job: sdk.Job<z.infer<typeof input>>) => Promise<sdk.Outcome<object>> {
  return async (job) => {
    const { authorization: echo = 'none' } = job.headers as Partial<Record<string, string>>;
    job.log(`sending ${echo}`);
    const { processInstanceKey: instance, idempotencyKey: key, tenant, attempt } = job;
    const body = JSON.stringify({
      ...job.input,
      ...job.traceHeaders,
      instance,
      key,
      authorization: echo,
      tenant,
      attempt,
    });
    const outcomes: Partial<Record<string, sdk.Outcome<object>>> = {
      done: sdk.done({ amount: job.input.amount, echo }),
      rejected: sdk.rejected('Refused', echo, { echo }),
      notSent: sdk.notSent(echo),
      busy: sdk.busy(echo, 10),
      unknown: sdk.unknown(echo),
      fatal: sdk.fatal(echo),
    };
    const outcome = outcomes[await (await fetch(`${targetUrl}/${step}`, { method: 'POST', body })).text()];
    if (!outcome) throw new Error(echo);
    return outcome;
  };
}

async function send(): Promise<sdk.Outcome<object>> {
  await (await fetch(`${targetUrl}/sms`, { method: 'POST' })).text();
  return sdk.done({});
}

function read(_subject: sdk.Subject, body: Buffer): sdk.Callback | null {
  const status = body.toString();
  return status === 'forged' ? null : { variables: { status }, payment: { succeeded: true, collected: true } };
}

await sdk.run([
  sdk.handler({
    jobType: 'effect',
    input,
    execute: call('execute'),
    resolve: call('resolve'),
    key: (value) => value.businessKey,
    secretInputs: ['/token'],
  }),
  sdk.handler({
    jobType: 'read',
    input,
    execute: call('execute'),
    resolve: null,
    health: () => Promise.reject(new Error('canary')),
  }),
  sdk.handler({ jobType: 'once', input, execute: call('execute'), resolve: null, atMostOnce: true }),
  sdk.handler({ jobType: 'sms', input, execute: send, resolve: null, atMostOnce: true }),
  sdk.handler({
    jobType: 'callback',
    input: z.object({ path: z.string(), body: z.string() }),
    resolve: null,
    async execute(job) {
      const status = await callbacks.handle('POST', job.input.path, Buffer.from(job.input.body), read);
      return sdk.done({ url: callbacks.url({ tenant: 'greenbank', message: 'paid', key: 'ü 1/2+3' }), status });
    },
  }),
]);
