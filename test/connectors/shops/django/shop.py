"""A shop in Django. gunicorn forks its workers after this module has used the client. shops_test.go describes the routes."""

import os
from decimal import Decimal
from pathlib import Path

from django.conf import settings
from django.core.wsgi import get_wsgi_application
from django.http import HttpResponse
from django.urls import path
from payhub_client import (
    ApiError,
    Client,
    PartyRequest,
    PaymentRequest,
    RefundRequest,
    WebhookRequest,
    WebhookVerificationError,
    verify_webhook,
)

hub = Client(os.environ["HUB_URL"], os.environ["API_KEY"])
shop = PartyRequest(type="ACCOUNT_ID", id="green-shop", institution="greenbank")
customer = PartyRequest(type="MSISDN", id="27710101999")
url = f"http://127.0.0.1:{os.environ['PORT']}/webhook"
secret = hub.create_webhook("shop", WebhookRequest(url=url, types=["payment.committed"])).secret


def sell(request, key):
    order = PaymentRequest(from_=customer, to=shop, amount=Decimal(request.GET["amount"]), currency="USD", reference=key)
    return outcome(hub.create_payment(key, order))


def refund(request, key):
    order = RefundRequest(amount=Decimal(request.GET["amount"]), reference=key)
    return outcome(hub.refund(request.GET["payment"], key, order))


def outcome(payment):
    payment = hub.wait(payment.id)
    return HttpResponse(f"{payment.id} {payment.reference} {payment.state}")


def pay_wages(request, key):
    return HttpResponse(hub.upload_batch(key, request).id)


def book(request):
    payment = verify_webhook(secret, request.body, request.headers).payment
    Path("books", payment.id).write_text(str(payment.amount if payment.to.id == shop.id else -payment.amount))
    return HttpResponse()


class Rejections:
    def __init__(self, respond):
        self.respond = respond

    def __call__(self, request):
        return self.respond(request)

    def process_exception(self, _request, error):
        if isinstance(error, WebhookVerificationError) or (isinstance(error, ApiError) and error.status < 500):
            return HttpResponse(str(error), status=400)
        return HttpResponse(repr(error), status=500)


urlpatterns = [path("sales/<key>", sell), path("refunds/<key>", refund), path("wages/<key>", pay_wages), path("webhook", book)]
settings.configure(ROOT_URLCONF=__name__, ALLOWED_HOSTS=["127.0.0.1"], MIDDLEWARE=[f"{__name__}.Rejections"])
app = get_wsgi_application()
