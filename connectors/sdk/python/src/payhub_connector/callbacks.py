"""Receives a rail's callbacks and forwards them to the hub as inbound messages."""

import base64
import hashlib
import hmac
import json
import logging
from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass, field
from http import HTTPStatus
from typing import NamedTuple
from urllib.parse import quote, unquote

import httpx
from pydantic_core import to_jsonable_python

_log = logging.getLogger("payhub_connector")
_MAX_BODY = 1 << 20
_MIN_KEY = 32
_PAYMENT_APIS = ("transfer", "gsma.transfer", "gsma.deposit", "gsma.transaction", "collection")


class Subject(NamedTuple):
    """What a callback is about: the tenant, and the message name and correlation key that the flow waits for."""

    tenant: str
    message: str
    key: str


@dataclass(frozen=True)
class Payment:
    """A rail's final result for a payment. It lets the hub detect a success that arrives after the flow has ended."""

    succeeded: bool
    collected: bool = False
    """The rail takes money from the payer, rather than paying the payee."""
    transaction_id: str = ""
    """As the payment API returned it. The default is the correlation key."""


@dataclass(frozen=True)
class Callback:
    """The verified content of a callback."""

    variables: Mapping[str, object]
    payment: Payment | None = None


class InvalidCallbackError(Exception):
    """Raise it to reject a callback with 400."""


@dataclass(frozen=True, kw_only=True)
class Callbacks:
    """Signs callback URLs and serves them. It keeps no state, so any replica can serve any URL."""

    rail: str
    base_url: str
    """Where the rail reaches this connector."""
    key: bytes = field(repr=False)
    """At least 32 bytes, the same for all replicas."""
    hub: httpx.AsyncClient
    """A client whose `base_url` is the hub's HTTP listener, with its TLS settings and credentials."""
    ttl_seconds: int = 60
    """How long the hub buffers a message for a flow that is not waiting yet."""

    def __post_init__(self) -> None:
        if len(self.key) < _MIN_KEY:
            raise ValueError(f"the callback key needs at least {_MIN_KEY} bytes")

    def url(self, subject: Subject) -> str:
        """Return the URL to give to the rail. It is a credential."""
        return "/".join([self.base_url.rstrip("/"), *(quote(part, safe="") for part in subject), self._sign(subject)])

    async def handle(
        self, method: str, raw_path: str, body: bytes, read: Callable[[Subject, bytes], Awaitable[Callback]]
    ) -> HTTPStatus:
        """Return the status to respond with: 200 only once the hub has stored the message.

        `raw_path` is still percent-encoded. `read` must verify the rail's signature or query the rail.
        """
        *parts, signature = map(unquote, raw_path.partition("?")[0].split("/")[-4:])
        if len(parts) != len(Subject._fields):
            return HTTPStatus.FORBIDDEN
        subject = Subject(*parts)
        if not hmac.compare_digest(signature.encode(), self._sign(subject).encode()):
            return HTTPStatus.FORBIDDEN
        if len(body) > _MAX_BODY:
            return HTTPStatus.BAD_REQUEST
        try:
            message = self._message(subject, await read(subject, body))
            message["raw"] = {"method": method, "body": body.decode(errors="replace")}
            status = (await self.hub.post("/inbox/v1/messages", json=message)).status_code
        except InvalidCallbackError:
            return HTTPStatus.BAD_REQUEST
        except Exception as error:
            _log.warning("cannot forward the callback %s: %s", subject.message, type(error).__name__)
            return HTTPStatus.SERVICE_UNAVAILABLE
        if status != HTTPStatus.ACCEPTED:
            _log.warning("cannot forward the callback %s: the hub responded %d", subject.message, status)
            return HTTPStatus.SERVICE_UNAVAILABLE
        return HTTPStatus.OK

    def _sign(self, subject: Subject) -> str:
        signed = b"".join(b"%d:%s" % (len(part), part) for part in map(str.encode, subject))
        return base64.urlsafe_b64encode(hmac.digest(self.key, signed, "sha256")[:18]).decode()

    def _message(self, subject: Subject, callback: Callback) -> dict[str, object]:
        variables = to_jsonable_python(dict(callback.variables))
        digest = hashlib.sha256(json.dumps(variables, sort_keys=True, separators=(",", ":")).encode()).hexdigest()
        message: dict[str, object] = {
            "tenant": subject.tenant,
            "channel": self.rail,
            "source": self.rail,
            "name": subject.message,
            "key": subject.key,
            "id": f"{subject.message} {subject.key} {digest}",
            "variables": variables,
            "patienceSeconds": self.ttl_seconds,
        }
        if payment := callback.payment:
            message["facts"] = {"state": "completed" if payment.succeeded else "failed", "collected": payment.collected}
            message["aliases"] = [{"api": api, "key": payment.transaction_id or subject.key} for api in _PAYMENT_APIS]
        return message
