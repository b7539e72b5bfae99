// A shop in Express. shops_test.go describes the routes.
import { writeFile } from 'node:fs/promises';

import express from 'express';
import { ApiError, Client, WebhookVerificationError, verifyWebhook } from 'payhub-client';

const hub = new Client({ url: process.env.HUB_URL, key: process.env.API_KEY });
const shop = { type: 'ACCOUNT_ID', id: 'green-shop', institution: 'greenbank' };
const customer = { type: 'MSISDN', id: '27710101999' };
const url = `http://127.0.0.1:${process.env.PORT}/webhook`;
const { secret } = await hub.createWebhook('shop', { url, types: ['payment.committed'] });

async function outcome(started) {
  const { id, reference, state } = await hub.wait(started.id);
  return `${id} ${reference} ${state}`;
}

express()
  .post('/sales/:key', async ({ params: { key }, query: { amount } }, response) => {
    response.send(await outcome(await hub.createPayment(key, { from: customer, to: shop, amount, currency: 'USD', reference: key })));
  })
  .post('/refunds/:key', async ({ params: { key }, query: { payment, amount } }, response) => {
    response.send(await outcome(await hub.refund(payment, key, { amount, reference: key })));
  })
  .post('/wages/:key', async (request, response) => {
    response.send((await hub.uploadBatch(request.params.key, request)).id);
  })
  .post('/webhook', express.raw({ type: '*/*' }), async (request, response) => {
    const { payment } = verifyWebhook(secret, request.body, request.headers);
    await writeFile(`books/${payment.id}`, payment.to.id === shop.id ? payment.amount : `-${payment.amount}`);
    response.end();
  })
  .use((error, _request, response, _next) => {
    const isRejection = error instanceof WebhookVerificationError || (error instanceof ApiError && error.status < 500);
    response.status(isRejection ? 400 : 500).send(String(error));
  })
  .listen(Number(process.env.PORT), '127.0.0.1');
