import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import { Counter, Gauge, Histogram, register } from 'prom-client';
import type { Handler } from './handler.js';

// The names are those of the Go SDK.
export const jobsRunning = new Gauge({
  name: 'payhub_connector_jobs_running',
  help: 'Jobs whose handler runs now.',
  labelNames: ['type'],
});
export const jobDuration = new Histogram({
  name: 'payhub_connector_job_duration_seconds',
  help: "From a job's receipt to its report.",
  labelNames: ['type', 'outcome'],
});
export const reportsLost = new Counter({
  name: 'payhub_connector_reports_lost_total',
  help: 'Job results that the engine did not accept.',
  labelNames: ['type'],
});

const HEALTH_MS = 5000;

async function check({ jobType: name, health }: Handler): Promise<{ name: string; status: string; error?: string }> {
  const signal = AbortSignal.timeout(HEALTH_MS);
  const timeout = once(signal, 'abort').then(() => {
    signal.throwIfAborted();
  });
  try {
    await Promise.race([timeout, (async () => health?.(signal))()]);
    return { name, status: 'UP' };
  } catch (error) {
    // Its message may have a secret.
    return { name, status: 'DOWN', error: error instanceof Error ? error.name : 'Error' };
  }
}

async function respond(path: string | undefined, handlers: Handler[], response: ServerResponse): Promise<void> {
  if (path === '/metrics') {
    response.writeHead(200, { 'Content-Type': register.contentType }).end(await register.metrics());
  } else if (path === '/health') {
    const checks = await Promise.all(handlers.filter((handler) => handler.health).map(check));
    const isUp = checks.every(({ status }) => status === 'UP');
    response.writeHead(isUp ? 200 : 503, { 'Content-Type': 'application/json' });
    response.end(JSON.stringify({ status: isUp ? 'UP' : 'DOWN', checks }));
  } else {
    response.writeHead(404).end();
  }
}

/** Serves /health and /metrics on HOST:PORT until the process ends. */
export async function listen(address: string, handlers: Handler[]): Promise<void> {
  const server = createServer((request, response) => {
    respond(request.url, handlers, response).catch(() => response.destroy());
  });
  const colon = address.lastIndexOf(':');
  await once(server.listen(Number(address.slice(colon + 1)), address.slice(0, colon) || undefined), 'listening');
}
