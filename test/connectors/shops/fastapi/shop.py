"""A shop in FastAPI, with the client for asyncio. shops_test.go describes the routes."""

import io
import os
from contextlib import asynccontextmanager
from decimal import Decimal
from pathlib import Path

from fastapi import FastAPI, Request
from fastapi.responses import PlainTextResponse
from payhub_client import (
    ApiError,
    AsyncClient,
    PartyRequest,
    PaymentRequest,
    RefundRequest,
    WebhookRequest,
    WebhookVerificationError,
    verify_webhook,
)

hub = AsyncClient(os.environ["HUB_URL"], os.environ["API_KEY"])
shop = PartyRequest(type="ACCOUNT_ID", id="green-shop", institution="greenbank")
customer = PartyRequest(type="MSISDN", id="27710101999")


@asynccontextmanager
async def lifespan(_app):
    async with hub:
        url = f"http://127.0.0.1:{os.environ['PORT']}/webhook"
        webhook = await hub.create_webhook("shop", WebhookRequest(url=url, types=["payment.committed"]))
        yield {"secret": webhook.secret}


app = FastAPI(lifespan=lifespan, default_response_class=PlainTextResponse)


@app.post("/sales/{key}")
async def sell(key: str, amount: Decimal):
    order = PaymentRequest(from_=customer, to=shop, amount=amount, currency="USD", reference=key)
    return await outcome(await hub.create_payment(key, order))


@app.post("/refunds/{key}")
async def refund(key: str, payment: str, amount: Decimal):
    return await outcome(await hub.refund(payment, key, RefundRequest(amount=amount, reference=key)))


async def outcome(payment):
    payment = await hub.wait(payment.id)
    return f"{payment.id} {payment.reference} {payment.state}"


@app.post("/wages/{key}")
async def pay_wages(key: str, request: Request):
    return (await hub.upload_batch(key, io.BytesIO(await request.body()))).id


@app.post("/webhook")
async def book(request: Request):
    payment = verify_webhook(request.state.secret, await request.body(), request.headers).payment
    Path("books", payment.id).write_text(str(payment.amount if payment.to.id == shop.id else -payment.amount))


@app.exception_handler(Exception)
async def reject(_request, error):
    if isinstance(error, WebhookVerificationError) or (isinstance(error, ApiError) and error.status < 500):
        return PlainTextResponse(str(error), 400)
    return PlainTextResponse(repr(error), 500)
