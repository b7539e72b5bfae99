"""Decides whether a call is repeated, and which error ends it."""

import random

import httpx

from .call import Call
from .errors import ApiError, UnknownOutcomeError

# From the hub, these concern the request itself, so an earlier attempt whose response was lost has had the same status.
# A conflict does so only with an idempotency key. Without one, or for a deletion, the lost attempt may have caused it.
CONCLUSIVE_STATUSES = {400, 404, 405, 410, 413, 415, 422}
NEVER_SENT = (httpx.ConnectError, httpx.ConnectTimeout, httpx.PoolTimeout, httpx.UnsupportedProtocol)
FIRST_BACKOFF_SECONDS = 0.25
# A longer Retry-After ends the call.
MAX_BACKOFF_SECONDS = 60


class Attempts:
    """The attempts of one call."""

    FAILURES = (ApiError, httpx.RequestError, ValueError)

    def __init__(self, call: Call, most: int) -> None:
        self._call = call
        self._most = most
        self._count = 0
        self._may_have_run = False
        self._retry_after = 0

    def content(self, response: httpx.Response) -> bytes:
        """Returns the body of a success, or raises ApiError."""
        if response.is_success:
            return response.content
        seconds = response.headers.get("Retry-After", "")
        self._retry_after = int(seconds) if seconds.isdecimal() else 0  # The hub sends no date.
        raise ApiError(response)

    def backoff(self, failure: Exception) -> float:
        """Returns the seconds until the next attempt, or raises the error of the call."""
        self._count += 1
        status, code, retry_after = 0, "", 0
        if isinstance(failure, ApiError):
            status, code, retry_after = failure.status, failure.code, self._retry_after
        is_keyed_conflict = status == httpx.codes.CONFLICT and self._call.key
        if code and self._call.method != "DELETE" and (status in CONCLUSIVE_STATUSES or is_keyed_conflict):
            raise failure
        is_lost = status in (0, httpx.codes.REQUEST_TIMEOUT) or status >= httpx.codes.INTERNAL_SERVER_ERROR
        self._may_have_run |= is_lost and self._call.method != "GET" and not isinstance(failure, NEVER_SENT)
        is_transient = is_lost or status == httpx.codes.TOO_MANY_REQUESTS
        if is_transient and self._count < self._most and retry_after <= MAX_BACKOFF_SECONDS:
            longest = FIRST_BACKOFF_SECONDS * (1 << min(self._count - 1, 5))  # It doubles up to 8 seconds.
            return max(random.uniform(longest / 2, longest), retry_after)
        if self._may_have_run:
            raise UnknownOutcomeError(self._call.key, failure) from failure
        raise failure
