"""The calls of the payment API."""

import time
from collections.abc import Iterator, Mapping
from typing import Any
from urllib.parse import quote, urlencode

import httpx

from . import retry
from .api_types import (
    Balance,
    ConfirmRequest,
    EventList,
    Payment,
    PaymentRequest,
    RefundRequest,
    StatementEntry,
    Webhook,
    WebhookRequest,
)
from .errors import WaitTimeoutError
from .events import event_of

# The hub responds at once about a payment that waits for its payer, so the reads need a pause.
POLL_SECONDS = 0.5


class Client:
    """Calls one hub. A call that gets a 429, a 5xx or no response is repeated with the same idempotency key.

    `key` is an API key or an access token. `tenant` is required only if it has several. Pass `http` for a client
    certificate or a proxy.
    """

    def __init__(
        self,
        url: str,
        key: str | None = None,
        *,
        tenant: str | None = None,
        http: httpx.Client | None = None,
        max_attempts: int = 6,
    ) -> None:
        self._url = url.removesuffix("/")
        bearer = key and f"Bearer {key.strip()}"  # A key from a file ends in a line break, which an error would quote.
        self._headers = {"Prefer": "wait=5", "Authorization": bearer, "Platform-TenantId": tenant}
        self._http = http or httpx.Client(timeout=30)
        self._max_attempts = max_attempts

    def create_payment(self, idempotency_key: str, request: PaymentRequest) -> Payment:
        """Creates a payment once for an idempotency key. The payment may not be final yet."""
        return Payment.model_validate(self.request("POST", "/v1/payments", idempotency_key, request.to_wire()))

    def payment(self, payment_id: str) -> Payment:
        """Reads a payment. It waits a few seconds for one that is neither final nor has a next action."""
        return Payment.model_validate(self.request("GET", _path("payments", payment_id)))

    def confirm(self, payment_id: str, request: ConfirmRequest) -> Payment:
        """Responds to a payment's next action."""
        path = _path("payments", payment_id, "confirm")
        return Payment.model_validate(self.request("POST", path, body=request.to_wire()))

    def cancel(self, payment_id: str) -> Payment:
        """Cancels a payment that has not been sent."""
        return Payment.model_validate(self.request("POST", _path("payments", payment_id, "cancel")))

    def refund(self, payment_id: str, idempotency_key: str, request: RefundRequest) -> Payment:
        """Refunds a payment once for an idempotency key, and returns the refund."""
        path = _path("payments", payment_id, "refunds")
        return Payment.model_validate(self.request("POST", path, idempotency_key, request.to_wire()))

    def wait(self, payment_id: str, timeout: float = 300) -> Payment:
        """Returns a payment once it is COMMITTED or ABORTED. After about `timeout` seconds, raises WaitTimeoutError."""
        deadline = time.monotonic() + timeout
        while (payment := self.payment(payment_id)).state not in ("COMMITTED", "ABORTED"):
            if time.monotonic() >= deadline:
                raise WaitTimeoutError(payment)
            time.sleep(POLL_SECONDS)
        return payment

    def payments(self, **query: str) -> Iterator[Payment]:
        """Iterates over the payments that match some query parameters, newest first."""
        return map(Payment.model_validate, self._items("/v1/payments", query))

    def balance(self, party_type: str, party_id: str) -> Balance:
        """Reads an account that the key lists."""
        return Balance.model_validate(self.request("GET", _path("accounts", party_type, party_id, "balance")))

    def statement(self, party_type: str, party_id: str, **query: str) -> Iterator[StatementEntry]:
        """Iterates over the entries of an account that the key lists, newest first."""
        path = _path("accounts", party_type, party_id, "statement")
        return map(StatementEntry.model_validate, self._items(path, query))

    def events(self, **query: str) -> Iterator[EventList]:
        """Iterates over the pages of the event feed up to its present end.

        Store each page's `next` together with the effects of its items, and pass it as `after` the next time.
        """
        for page in self._pages("/v1/events", query):
            yield EventList(items=[event_of(e) for e in page["items"]], next=page["next"], has_more=page["hasMore"])
            if not page["hasMore"]:
                return

    def create_webhook(self, idempotency_key: str, request: WebhookRequest) -> Webhook:
        """Creates a webhook once for an idempotency key, and returns it with its secret."""
        return Webhook.model_validate(self.request("POST", "/v1/webhooks", idempotency_key, request.to_wire()))

    def request(
        self, method: str, path: str, idempotency_key: str | None = None, body: Mapping[str, object] | None = None
    ) -> dict[str, Any]:
        """Calls any JSON route with retries, and returns the response's object."""
        headers = {**self._headers, "Idempotency-Key": idempotency_key}
        present = {name: value for name, value in headers.items() if value}
        request = self._http.build_request(method, self._url + path, headers=present, json=body)
        return retry.send(self._http, request, self._max_attempts)

    def _items(self, path: str, query: Mapping[str, str]) -> Iterator[object]:
        for page in self._pages(path, query):
            yield from page["items"]

    def _pages(self, path: str, query: Mapping[str, str]) -> Iterator[dict[str, Any]]:
        while True:
            page = self.request("GET", f"{path}?{urlencode(query)}")
            yield page
            if not page.get("next"):
                return
            query = {**query, "after": page["next"]}


def _path(*segments: str) -> str:
    return "/v1/" + "/".join(quote(segment, safe="") for segment in segments)
