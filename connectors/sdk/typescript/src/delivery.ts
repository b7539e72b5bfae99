import { createHash } from 'node:crypto';
import { z } from 'zod';
import type { ActivatedJob } from './gateway.js';
import type { Handler, HandlerOptions, Job } from './handler.js';
import { parseInput } from './input.js';
import { isRecord, parseObject } from './json.js';
import { type Lease, sendOnce, SENT } from './once.js';
import { fatal, notSent, type Outcome, unknown, UnreadableJobError } from './outcomes.js';
import type { Secrets } from './secrets.js';

export const MARKER = 'payhubAttempt';
const OWN_VARIABLES = [
  MARKER,
  SENT,
  'loopCounter',
  'tenantId',
  'traceparent',
  'tracestate',
  'transactionId',
  'payment',
];
const TRACEPARENT = /^00-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2}$/;
const KINDS: unknown[] = ['done', 'rejected', 'notSent', 'unknown', 'fatal'];
const secretInputsHeader = z.record(z.string(), z.array(z.string()));

/** The state of one delivery of a job. */
export class Delivery {
  readonly variables: Record<string, unknown>;
  readonly failures: number;
  /** Never reset: a request that the target has no trace of may still be in flight. */
  unresolved: boolean;

  constructor(
    readonly raw: ActivatedJob,
    readonly secrets: Secrets,
    readonly timeoutMs: number,
    readonly lease: Lease,
  ) {
    this.variables = parseObject(raw.variables);
    const marker = isRecord(this.variables[MARKER]) ? this.variables[MARKER] : {};
    this.failures = typeof marker.failures === 'number' ? Math.max(marker.failures, 0) : 0;
    this.unresolved = marker.unresolved === true;
  }

  readonly log = (message: string): void => {
    const { key, processInstanceKey, elementId } = this.raw;
    const where = `job ${key} of instance ${processInstanceKey} at ${elementId}${idsOf(this.variables)}`;
    console.error(`${where}: ${this.secrets.redact(message)}`);
  };
}

/** Names a job's payment and trace in a log line. A hook has the payment's id in `payment`. */
function idsOf({ transactionId, payment, traceparent }: Record<string, unknown>): string {
  const id = transactionId ?? (isRecord(payment) ? payment.transactionId : undefined);
  const named = typeof id === 'string' && /^[\w.:-]{1,128}$/.test(id) ? ` transactionId=${id}` : '';
  const isTraced = typeof traceparent === 'string' && TRACEPARENT.test(traceparent);
  return isTraced ? `${named} traceId=${traceparent.slice(3, 35)}` : named;
}

/** Applies the connector protocol's rules to a declaration. */
export function handler<In, Out extends object>(options: HandlerOptions<In, Out>): Handler {
  const { input } = options;
  if (options.atMostOnce && options.resolve) {
    throw new Error('atMostOnce is for a target that cannot be queried, so pass resolve: null');
  }
  const closed = input instanceof z.ZodObject && input.def.catchall === undefined;
  return {
    jobType: options.jobType,
    variables: closed ? [...Object.keys(input.shape), ...OWN_VARIABLES] : [],
    health: options.health,
    describe: () => z.toJSONSchema(input, { io: 'input', unrepresentable: 'any', override: listRequired }),
    async perform(delivery) {
      const wasSent = options.atMostOnce === true && (delivery.variables[SENT] ?? false) !== false;
      let job: Omit<Job<In>, 'signal'>;
      try {
        job = await read(options, delivery);
      } catch (error) {
        if (!(error instanceof UnreadableJobError)) return fatal(`the job cannot be read: ${String(error)}`);
        if (error.outcome.kind !== 'rejected' || !(delivery.unresolved || wasSent)) return error.outcome;
        return fatal(
          `an earlier request may have been executed, and the input is now invalid: ${error.outcome.message}`,
        );
      }
      if (!options.atMostOnce) return perform(options, job, delivery);
      return sendOnce(wasSent, delivery.lease, () =>
        withTimeout((signal) => options.execute({ ...job, signal }), delivery.timeoutMs, unknown),
      );
    },
  };
}

async function perform<In, Out extends object>(
  { execute, resolve }: HandlerOptions<In, Out>,
  job: Omit<Job<In>, 'signal'>,
  delivery: Delivery,
): Promise<Outcome<Out>> {
  const call = (action: typeof execute): Promise<Outcome<Out>> =>
    withTimeout((signal) => action({ ...job, signal }), delivery.timeoutMs, resolve ? unknown : notSent);
  if (!resolve) {
    const outcome = await call(execute);
    if (outcome.kind !== 'unknown') return outcome;
    return fatal(`the outcome is unknown, and the handler has no resolver: ${outcome.message}`);
  }
  if (delivery.unresolved) {
    const found = await call(resolve);
    if (!noTrace(found)) return found;
  }
  const sent = await call(execute);
  if (sent.kind !== 'unknown' && sent.kind !== 'rejected') return sent;
  // A killed worker leaves no marker, so any rejection may be the response to a repeat of an executed request.
  delivery.unresolved = true;
  const found = await call(resolve);
  return noTrace(found) ? sent : found;
}

/** A query that was held back says nothing about the request. */
function noTrace(found: Outcome<unknown>): boolean {
  return found.kind === 'notSent' && !found.busy;
}

async function withTimeout<Out>(
  action: (signal: AbortSignal) => Promise<Outcome<Out>>,
  timeoutMs: number,
  onError: (message: string) => Outcome<never>,
): Promise<Outcome<Out>> {
  const controller = new AbortController();
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<Outcome<never>>((resolve) => {
    timer = setTimeout(() => {
      resolve(onError('the handler timed out'));
      controller.abort();
    }, timeoutMs);
  });
  try {
    const outcome = await Promise.race([timeout, action(controller.signal)]);
    return KINDS.includes(outcome.kind) ? outcome : onError('the handler returned no outcome');
  } catch (error) {
    return onError(
      error instanceof Error && error.cause instanceof Error
        ? `${String(error)}: ${error.cause.message}`
        : String(error),
    );
  } finally {
    clearTimeout(timer);
  }
}

async function read<In>(options: HandlerOptions<In, object>, delivery: Delivery): Promise<Omit<Job<In>, 'signal'>> {
  const { raw, variables, secrets } = delivery;
  const { secretInputs = '{}', ...headers } = parseObject(raw.customHeaders) as Record<string, string>;
  const authored = secretInputsHeader.parse(JSON.parse(secretInputs));
  for (const [name, value] of Object.entries(headers)) headers[name] = await secrets.resolve(value);
  for (const path of options.secretInputs ?? []) {
    const steps = path.split('/').slice(1);
    const name = steps.pop() ?? '';
    const holder = steps.reduce<unknown>((value, step) => (isRecord(value) ? value[step] : undefined), variables);
    if (isRecord(holder) && typeof holder[name] === 'string') {
      holder[name] = await secrets.resolveAuthored(path, holder[name], authored[path] ?? []);
    }
  }
  const parsed = await parseInput(options.input, variables);
  if (!parsed.success) {
    throw UnreadableJobError.invalid(
      parsed.error.issues.map((issue) => ({ path: pointer(issue.path), reason: issue.message })),
    );
  }
  const { loopCounter, tenantId } = variables;
  const loop = typeof loopCounter === 'number' && loopCounter > 0 ? `-${String(loopCounter)}` : '';
  const businessKey = options.key?.(parsed.data) ?? '';
  return {
    input: parsed.data,
    headers,
    idempotencyKey: businessKey || `${raw.processInstanceKey}-${raw.elementInstanceKey}${loop}`,
    tenant: typeof tenantId === 'string' ? tenantId : '',
    traceHeaders: traceHeaders([variables, headers], raw.processInstanceKey),
    processInstanceKey: raw.processInstanceKey,
    attempt: delivery.failures + 1,
    log: delivery.log,
  };
}

function pointer(path: PropertyKey[]): string {
  return path.map((step) => '/' + String(step).replaceAll('~', '~0').replaceAll('/', '~1')).join('');
}

function traceHeaders(sources: Record<string, unknown>[], instance: string): Record<string, string> {
  for (const { traceparent, tracestate } of sources) {
    if (typeof traceparent === 'string' && TRACEPARENT.test(traceparent)) {
      const valid = typeof tracestate === 'string' && /^[!-~]([ -~]{0,510}[!-~])?$/.test(tracestate);
      return valid ? { traceparent, tracestate } : { traceparent };
    }
  }
  const digest = createHash('sha256').update(`payhub process instance ${instance}`).digest('hex');
  return { traceparent: `00-${digest.slice(0, 32)}-${digest.slice(32, 48)}-00` };
}

/** Zod takes every preprocessed field, such as a decimal, for an optional one, so each is tried without a value. */
function listRequired({ zodSchema, jsonSchema }: { zodSchema: unknown; jsonSchema: { required?: string[] } }): void {
  if (!(zodSchema instanceof z.ZodObject)) return;
  const fields = Object.entries(zodSchema.shape as Record<string, z.ZodType>);
  jsonSchema.required = fields.filter(([, field]) => !field.safeParse(undefined).success).map(([name]) => name);
}
