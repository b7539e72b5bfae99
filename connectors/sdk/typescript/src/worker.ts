import { once } from 'node:events';
import { hostname } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Zeebe } from '@camunda8/sdk';
import { stringify } from 'lossless-json';
import { Delivery, MARKER } from './delivery.js';
import { type ActivatedJob, connect, Gateway } from './gateway.js';
import type { Handler } from './handler.js';
import { isRecord, parseObject } from './json.js';
import { jobDuration, jobsRunning, listen, reportsLost } from './management.js';
import { SENT } from './once.js';
import type { Outcome } from './outcomes.js';
import { fromEnvironment, type SecretProvider, Secrets } from './secrets.js';
import { type Settings, settingsFromEnvironment } from './settings.js';

/** A cancelled poll can lose jobs for a whole lease, so polls are short and a stop waits for the last one. */
const POLL_MS = 1000;
const DRAIN_MS = 9000;
/** DEADLINE_EXCEEDED, RESOURCE_EXHAUSTED, ABORTED and UNAVAILABLE. */
const TRANSIENT: unknown[] = [4, 8, 10, 14];
/** INVALID_ARGUMENT and INTERNAL. */
const UNREPORTABLE: unknown[] = [3, 13];
const RESOURCE_EXHAUSTED = 8;

/** Reports whether a command failed for its content. gRPC has one code for backpressure and for a large message. */
function unreportable(error: unknown): boolean {
  if (!isRecord(error)) return false;
  if (error.code === RESOURCE_EXHAUSTED) return /larger than max|exceeds maximum size/.test(String(error.message));
  return UNREPORTABLE.includes(error.code);
}

/** Each option defaults to what the environment describes. */
export interface WorkerOptions {
  settings?: Settings;
  secrets?: SecretProvider;
}

/** Serves the handlers until SIGTERM or SIGINT, and then exits the process with 0. */
export async function run(handlers: Handler[], options: WorkerOptions = {}): Promise<never> {
  if (process.env.CONNECTOR_DESCRIBE) {
    const lines = handlers.map((handler) => JSON.stringify({ jobType: handler.jobType, input: handler.describe?.() }));
    await new Promise((resolve) => process.stdout.write(lines.join('\n') + '\n', resolve));
    process.exit(0);
  }
  if (process.env.LISTEN) await listen(process.env.LISTEN, handlers);
  const stop = new AbortController();
  for (const signal of ['SIGTERM', 'SIGINT']) {
    process.on(signal, () => {
      stop.abort();
    });
  }
  const settings = options.settings ?? settingsFromEnvironment();
  const serving = serve(connect(), handlers, stop.signal, { ...options, settings });
  console.log('the connector is ready');
  await serving;
  process.exit(0);
}

/** Serves the handlers until `stop` aborts, and then waits up to nine seconds for the running jobs. */
export async function serve(
  client: Zeebe.ZeebeGrpcClient,
  handlers: Handler[],
  stop: AbortSignal,
  options: WorkerOptions = {},
): Promise<void> {
  const { settings = settingsFromEnvironment(), secrets = fromEnvironment } = options;
  const worker = new Worker(new Gateway(client), settings, new Secrets(secrets));
  await Promise.race([
    Promise.all(handlers.map((handler) => worker.poll(handler, stop))),
    once(stop, 'abort').then(() => sleep(DRAIN_MS, undefined, { ref: false })),
  ]);
}

/** Activates jobs, extends their leases and reports their outcomes. */
class Worker {
  constructor(
    private readonly gateway: Gateway,
    private readonly settings: Settings,
    private readonly secrets: Secrets,
  ) {}

  async poll(handler: Handler, stop: AbortSignal): Promise<void> {
    const { leaseMs, maxJobs } = this.settings;
    const running = new Set<Promise<void>>();
    while (!stop.aborted) {
      if (running.size >= maxJobs) {
        await Promise.race(running);
        continue;
      }
      const request = {
        type: handler.jobType,
        worker: hostname(),
        timeout: leaseMs,
        maxJobsToActivate: maxJobs - running.size,
        fetchVariable: handler.variables,
        requestTimeout: POLL_MS,
      };
      const leaseEnds = performance.now() + leaseMs;
      try {
        for await (const raw of this.gateway.activateJobs(request, leaseMs + 10_000)) {
          const work: Promise<void> = this.handle(handler, raw, leaseEnds).finally(() => running.delete(work));
          running.add(work);
        }
      } catch (error) {
        console.error(`cannot activate ${handler.jobType}: ${String(error)}`);
        await sleep(POLL_MS);
      }
    }
    await Promise.all(running);
  }

  private async handle(handler: Handler, raw: ActivatedJob, leaseEnds: number): Promise<void> {
    const { leaseMs, callTimeoutMs } = this.settings;
    const mark = (isSent: boolean): Promise<void> => {
      const variables = JSON.stringify({ [SENT]: isSent });
      return this.send('setVariables', { elementInstanceKey: raw.elementInstanceKey, variables, local: true });
    };
    const type = handler.jobType;
    const ended = jobDuration.startTimer({ type });
    let kind = 'fatal';
    jobsRunning.inc({ type });
    const lease = setInterval(() => {
      // If an extension fails, the job is at worst delivered again, with the same key.
      this.gateway.send('updateJobTimeout', { jobKey: raw.key, timeout: leaseMs }, leaseMs / 2).catch(() => undefined);
    }, leaseMs / 2);
    try {
      let delivery: Delivery;
      try {
        delivery = new Delivery(raw, this.secrets, 4 * callTimeoutMs, { mark, ends: leaseEnds });
      } catch {
        await this.send('failJob', { jobKey: raw.key, errorMessage: "the variables exceed the JSON parser's limits" });
        return;
      }
      const outcome = await handler.perform(delivery);
      kind = outcome.kind;
      clearInterval(lease);
      await this.report(delivery, outcome).catch((error: unknown) => {
        if (!unreportable(error)) throw error;
        return this.failToReport(delivery, outcome, error);
      });
    } catch (error) {
      reportsLost.inc({ type });
      console.error(`job ${raw.key}: cannot report the outcome: ${this.secrets.redact(String(error))}`);
    } finally {
      clearInterval(lease);
      jobsRunning.dec({ type });
      ended({ outcome: kind });
    }
  }

  private async report(delivery: Delivery, outcome: Outcome<object>): Promise<void> {
    if (outcome.kind !== 'done' && outcome.kind !== 'rejected') return this.fail(delivery, outcome);
    let variables: string | undefined;
    try {
      const text = stringify(outcome.kind === 'done' ? outcome.output : outcome.variables);
      if (!text?.startsWith('{')) throw new TypeError('it is no object');
      variables = stringify(this.secrets.redactJson(parseObject(text)));
    } catch (error) {
      delivery.unresolved = true;
      return this.fail(delivery, {
        kind: 'fatal',
        message: `the result cannot be written as a JSON object: ${String(error)}`,
      });
    }
    const jobKey = delivery.raw.key;
    if (outcome.kind === 'done') return this.send('completeJob', { jobKey, variables });
    delivery.log(`rejected: ${outcome.message}`);
    const [errorCode, errorMessage] = [outcome.code, outcome.message].map((text) => this.secrets.redact(text));
    return this.send('throwError', { jobKey, errorCode, errorMessage, variables });
  }

  /** Uses up a retry. Otherwise the job would be delivered again after every lease, without an incident. */
  private failToReport(delivery: Delivery, outcome: Outcome<object>, error: unknown): Promise<void> {
    delivery.unresolved ||= outcome.kind === 'done';
    const message = `the job's outcome could not be reported: ${String(error).slice(0, 6000)}`;
    return this.fail(delivery, { kind: outcome.kind === 'fatal' ? 'fatal' : 'unknown', message });
  }

  private async fail(
    delivery: Delivery,
    outcome: Exclude<Outcome<never>, { kind: 'done' | 'rejected' }>,
  ): Promise<void> {
    const { raw, unresolved } = delivery;
    delivery.log(`${outcome.kind}: ${outcome.message}`);
    const cost = outcome.kind === 'notSent' && outcome.busy ? 0 : 1;
    const failures = delivery.failures + cost;
    const variables = JSON.stringify({ [MARKER]: { failures, unresolved } });
    // Some gateways drop the variables of FailJob.
    if (unresolved)
      await this.send('setVariables', { elementInstanceKey: raw.elementInstanceKey, variables, local: true });
    const asked = outcome.kind === 'notSent' ? (outcome.retryAfterMs ?? 0) : 0;
    const backoff =
      this.settings.retryBackoffMs * Math.min(2 ** Math.max(failures - 1, 0), 60) * (0.5 + Math.random() / 2);
    const retry = { retries: Math.max(raw.retries - cost, 0), retryBackOff: Math.round(asked > 0 ? asked : backoff) };
    const errorMessage = this.secrets.redact(outcome.message);
    await this.send('failJob', {
      jobKey: raw.key,
      errorMessage,
      variables,
      ...(outcome.kind === 'fatal' ? {} : retry),
    });
  }

  /** Retries for up to one lease, because a lost report makes the handler run again. */
  private async send(command: Parameters<Gateway['send']>[0], request: object): Promise<void> {
    const deadline = performance.now() + this.settings.leaseMs;
    for (let delay = 100; ; delay = Math.min(2 * delay, 2000)) {
      try {
        await this.gateway.send(command, request, this.settings.leaseMs);
        return;
      } catch (error) {
        const transient = isRecord(error) && TRANSIENT.includes(error.code) && !unreportable(error);
        if (!transient || performance.now() > deadline) throw error;
        await sleep(delay);
      }
    }
  }
}
