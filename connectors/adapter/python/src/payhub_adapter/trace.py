"""The payment and the W3C trace context of the request that is being served."""

import logging
import re
from collections.abc import Mapping
from contextvars import ContextVar

_FORMATS = {
    "payhub-transaction-id": re.compile(r"[\w.:%-]{1,128}", re.ASCII),
    "traceparent": re.compile(r"00-[0-9a-f]{32}-[0-9a-f]{16}-[0-9a-f]{2}"),
    "tracestate": re.compile(r"[ -~]{1,512}"),
}
_headers: ContextVar[Mapping[str, str]] = ContextVar("payhub_adapter.trace")


def begin(headers: Mapping[str, str]) -> None:
    """Makes a request the current one of this task. It ignores a malformed header."""
    _headers.set({name: headers[name] for name, form in _FORMATS.items() if form.fullmatch(headers.get(name, ""))})


def trace_headers() -> dict[str, str]:
    """Returns the headers that continue the trace of the current request, for a call to the provider."""
    headers = _headers.get({})
    return {name: headers[name] for name in ("traceparent", "tracestate") if name in headers}


def add_ids(record: logging.LogRecord) -> bool:
    """A logging filter that names the current payment and trace at the start of a line."""
    headers = _headers.get({})
    ids = {"transactionId": headers.get("payhub-transaction-id"), "traceId": headers.get("traceparent", "")[3:35]}
    if named := " ".join(f"{name}={value}" for name, value in ids.items() if value):
        record.msg, record.args = f"[{named}] {record.getMessage()}", None
    return True
