"""The exceptions that the server knows."""

import logging

from .trace import add_ids

log = logging.getLogger("payhub_adapter")
log.addFilter(add_ids)


class UnknownOutcomeError(Exception):
    """The outcome is unknown, as after any exception. Callers read this one's message, so leave personal data out."""


class BusyError(Exception):
    """The provider limits the rate of requests. payhub slows down, and the outcome of a write stays unknown."""


class UnauthorizedError(Exception):
    """The request lacks a valid credential or signature. It gets the status 401."""


def explain(error: Exception) -> str:
    """Logs an exception, and returns a reason for callers. An arbitrary message may name an address or a customer."""
    if isinstance(error, UnknownOutcomeError):
        log.warning("the outcome is unknown: %s", error)
        return str(error)
    log.warning("the outcome is unknown", exc_info=error)
    return f"the adapter failed with {type(error).__name__}"
