import type { ServerResponse } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';

import Fastify from 'fastify';
import type { FastifyInstance } from 'fastify';
import { collectDefaultMetrics, register } from 'prom-client';

import type { Listener } from './listener.js';
import { address } from './settings.js';
import type { Address } from './settings.js';

// An uploaded file has up to 32 MiB, and comes in base64.
export const MAX_BODY = 64 << 20;

function management(): FastifyInstance {
  collectDefaultMetrics();
  const app = Fastify();
  app.get('/health', () => ({ status: 'UP' }));
  app.get('/metrics', async (_request, reply) => reply.type(register.contentType).send(await register.metrics()));
  return app;
}

/**
 * Returns a function that stops a server once its requests have ended. Node.js would also wait for each connection on
 * which no request has begun, such as that of a load balancer.
 */
function stopperOf(app: FastifyInstance): () => Promise<void> {
  const sockets = new Set<Socket>();
  let running = 0;
  let isStopping = false;
  function closeIfIdle(): void {
    if (!isStopping || running > 0) return;
    for (const socket of sockets) socket.destroy();
  }
  app.server.on('connection', (socket: Socket) => {
    sockets.add(socket.once('close', () => sockets.delete(socket)));
    closeIfIdle();
  });
  app.server.on('request', (_request, response: ServerResponse) => {
    running++;
    response.once('close', () => {
      running--;
      closeIfIdle();
    });
  });
  return () => {
    isStopping = true;
    closeIfIdle();
    return app.close();
  };
}

/** Serves until SIGTERM or SIGINT, and then finishes the requests that have begun. */
export async function run(contract: Listener, webhooks?: Listener): Promise<void> {
  const stopped = new Promise((resolve) => process.once('SIGTERM', resolve).once('SIGINT', resolve));
  const stoppers: (() => Promise<void>)[] = [];
  async function listen(title: string, app: FastifyInstance, at: Address): Promise<void> {
    stoppers.push(stopperOf(app));
    await app.listen(at);
    const { port } = app.server.address() as AddressInfo;
    console.info(`${title} on ${at.host}:${String(port)}`);
  }
  try {
    const managementAddress = address('MANAGEMENT_LISTEN');
    if (managementAddress) await listen('management', management(), managementAddress);
    if (webhooks) await listen('webhooks', webhooks.app, webhooks.settings.listen);
    await listen('listening', contract.app, contract.settings.listen);
    await stopped;
  } finally {
    await Promise.all(stoppers.map((stop) => stop()));
  }
}
