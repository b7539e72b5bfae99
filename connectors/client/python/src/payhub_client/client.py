"""The clients of the payment API."""

import asyncio
import time

from .api_types import Payment
from .errors import WaitTimeoutError
from .routes import AsyncRoutes, Routes

# The hub responds at once about a payment that waits for its payer, so the reads need a pause.
POLL_SECONDS = 0.5


class Client(Routes):
    """Calls one hub. A call that gets a 429, a 5xx or no response is repeated with the same idempotency key.

    `key` is an API key or an access token. `tenant` is required only if it has several. An attempt ends after `timeout`
    seconds without progress. For a client certificate or a proxy, pass an `http` that was created after any fork.
    """

    def wait(self, payment_id: str, timeout: float = 300) -> Payment:
        """Returns a payment once it is COMMITTED or ABORTED. After about `timeout` seconds, raises WaitTimeoutError."""
        deadline = time.monotonic() + timeout
        while _is_awaited(payment := self.payment(payment_id), deadline):
            time.sleep(POLL_SECONDS)
        return payment


class AsyncClient(AsyncRoutes):
    """Is `Client` for asyncio. `async with` closes its connections."""

    async def wait(self, payment_id: str, timeout: float = 300) -> Payment:  # noqa: ASYNC109
        """Returns a payment once it is COMMITTED or ABORTED. After about `timeout` seconds, raises WaitTimeoutError."""
        deadline = time.monotonic() + timeout
        while _is_awaited(payment := await self.payment(payment_id), deadline):  # noqa: ASYNC110
            await asyncio.sleep(POLL_SECONDS)
        return payment


def _is_awaited(payment: Payment, deadline: float) -> bool:
    if payment.state in ("COMMITTED", "ABORTED"):
        return False
    if time.monotonic() >= deadline:
        raise WaitTimeoutError(payment)
    return True
