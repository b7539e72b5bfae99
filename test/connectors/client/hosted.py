"""Checks the Python client in forked workers and under asyncio."""

import asyncio
import multiprocessing
import os
from concurrent.futures import ProcessPoolExecutor
from decimal import Decimal

import payhub_client as payhub

settings = os.environ["HUB_URL"], os.environ["API_KEY"]
hub = payhub.Client(*settings)
wallet = payhub.PartyRequest(type="MSISDN", id="254708374149", institution="simrail")
shop = payhub.PartyRequest(type="ACCOUNT_ID", id="green-shop")


def order(reference):
    return payhub.PaymentRequest(from_=wallet, to=shop, amount=Decimal(1), currency="USD", reference=reference)


def collect(reference):
    return hub.create_payment(reference, order(reference)).reference


def read(payment_id):
    return hub.payment(payment_id)


async def under_asyncio():
    async with payhub.AsyncClient(*settings) as client:
        payment = await client.create_payment("async", order("async"))
        assert (await client.wait(payment.id)).state == "COMMITTED"
        assert len({p.id async for p in client.payments(reference="python-pages & more", limit="1")}) == 3
        assert [webhook.id async for webhook in client.webhooks()] == [webhook.id for webhook in hub.webhooks()]


collect("before-the-fork")
with ProcessPoolExecutor(4, multiprocessing.get_context("fork")) as pool:
    references = [f"forked-{n}" for n in range(12)]
    assert list(pool.map(collect, references)) == references
    error = pool.submit(read, "missing").exception()
    assert isinstance(error, payhub.ApiError) and error.code == "not_found", error
asyncio.run(under_asyncio())
webhook = next(hub.webhooks())
assert next(hub.deliveries(webhook.id)).event.payment
hub.delete_webhook(webhook.id)
assert not list(hub.webhooks())
