"""Calls payhub's payment API. The types of all requests and responses are in `api_types`."""

from standardwebhooks import WebhookVerificationError

from .api_types import ConfirmRequest, Event, PartyRequest, Payment, PaymentRequest, RefundRequest, WebhookRequest
from .client import AsyncClient, Client
from .errors import ApiError, UnknownOutcomeError, WaitTimeoutError
from .events import verify_webhook

__all__ = [
    "ApiError",
    "AsyncClient",
    "Client",
    "ConfirmRequest",
    "Event",
    "PartyRequest",
    "Payment",
    "PaymentRequest",
    "RefundRequest",
    "UnknownOutcomeError",
    "WaitTimeoutError",
    "WebhookRequest",
    "WebhookVerificationError",
    "verify_webhook",
]
