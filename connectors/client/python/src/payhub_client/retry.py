"""Sends a request until its outcome is known."""

import random
import time
from typing import Any

import httpx

from .errors import ApiError, UnknownOutcomeError

# These concern the request itself, so an earlier attempt whose response was lost has had the same status.
# A conflict does so only with an idempotency key. Without one, the lost attempt may have caused it.
CONCLUSIVE_STATUSES = {400, 404, 405, 410, 413, 415, 422}
FIRST_BACKOFF_SECONDS = 0.25
# A longer Retry-After ends the call.
MAX_BACKOFF_SECONDS = 60


def send(http: httpx.Client, request: httpx.Request, max_attempts: int) -> dict[str, Any]:
    """Returns the JSON object of the response."""
    key = request.headers.get("Idempotency-Key")
    may_have_run = False
    attempt = 0
    while True:
        attempt += 1
        status, retry_after = 0, 0
        failure: Exception
        try:
            response = http.send(request, follow_redirects=False)
            if response.is_success:
                return {} if response.status_code == httpx.codes.NO_CONTENT else dict(response.json())
            status, retry_after, failure = response.status_code, _retry_after(response), ApiError(response)
        except (httpx.RequestError, ValueError) as error:
            failure = error
        if status in CONCLUSIVE_STATUSES or (status == httpx.codes.CONFLICT and key):
            raise failure
        is_lost = status in (0, httpx.codes.REQUEST_TIMEOUT) or status >= httpx.codes.INTERNAL_SERVER_ERROR
        may_have_run = may_have_run or (is_lost and request.method != "GET")
        is_transient = is_lost or status == httpx.codes.TOO_MANY_REQUESTS
        if is_transient and attempt < max_attempts and retry_after <= MAX_BACKOFF_SECONDS:
            time.sleep(max(_backoff(attempt), retry_after))
        elif may_have_run:
            raise UnknownOutcomeError(key, failure) from failure
        else:
            raise failure


def _retry_after(response: httpx.Response) -> int:
    seconds = response.headers.get("Retry-After", "")
    return int(seconds) if seconds.isdecimal() else 0  # The hub sends no date.


def _backoff(attempt: int) -> float:
    """Doubles up to 8 seconds, with jitter."""
    most = FIRST_BACKOFF_SECONDS * (1 << min(attempt - 1, 5))
    return random.uniform(most / 2, most)
