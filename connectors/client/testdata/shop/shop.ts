import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

import { Client, type Payment, verifyWebhook } from 'payhub-client';

const hub = new Client({ url: process.env.HUB_URL ?? '', key: process.env.API_KEY });
const shop = { type: 'ACCOUNT_ID', id: 'green-shop' };
const customer = { type: 'MSISDN', id: '254708374149', institution: 'simrail' };
const supplier = { type: 'MSISDN', id: '254711223344', institution: 'simrail' };
const order = randomUUID(); // Store it before you pay. It makes the idempotency keys.
const ended = new Map<string, Payment>();

const types = ['payment.committed', 'payment.aborted'];
const { secret = '' } = await hub.createWebhook('shop', { url: 'http://127.0.0.1:9000', types });
const server = createServer(async (request, response) => {
  try {
    const { payment } = verifyWebhook(secret, await text(request), request.headers);
    if (payment) ended.set(payment.id, payment);
    response.writeHead(204).end();
  } catch {
    response.writeHead(400).end();
  }
}).listen(9000, '127.0.0.1');

const sale = await hub.createPayment(order, { from: customer, to: shop, amount: '25.00', currency: 'USD' });
while (!ended.has(sale.id)) await sleep(100);
console.log('collection', ended.get(sale.id)?.state);

const refund = await hub.refund(sale.id, `${order}-refund`, { amount: '5.00' });
console.log('refund', (await hub.wait(refund.id)).state);

const payout = await hub.createPayment(`${order}-supplier`, { from: shop, to: supplier, amount: '20.00', currency: 'USD' });
console.log('payout', (await hub.wait(payout.id)).state);
server.close().closeAllConnections();
