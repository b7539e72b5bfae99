"""Authenticates, bounds and measures each request."""

import asyncio
import time

import jwt
from fastapi import HTTPException
from fastapi.responses import JSONResponse
from prometheus_client import Histogram
from starlette.datastructures import Headers
from starlette.types import ASGIApp, Message, Receive, Scope, Send

from .errors import BusyError, UnauthorizedError, explain, log
from .settings import Settings
from .trace import begin

_DURATION = Histogram("payhub_adapter_request_seconds", "The duration of requests.", ["operation", "status"])


class Tokens:
    """Verifies the hub's OAuth 2 access tokens."""

    def __init__(self, jwks_url: str, issuer: str, audience: str) -> None:
        self._keys = jwt.PyJWKClient(jwks_url, timeout=5)
        self._issuer = issuer
        self._audience = audience

    def verify(self, authorization: str) -> None:
        """Raises UnauthorizedError unless the header has a valid token. It may block to fetch the keys."""
        token = authorization.removeprefix("Bearer ")
        try:
            jwt.decode(
                token,
                self._keys.get_signing_key_from_jwt(token),
                algorithms=["RS256", "PS256", "ES256"],
                issuer=self._issuer,
                audience=self._audience,
                options={"require": ["exp"]},
                leeway=60,
            )
        except jwt.PyJWTError as error:
            log.warning("a token was rejected: %s", type(error).__name__)
            raise UnauthorizedError from error


def failure(status: int, reason: str) -> JSONResponse:
    """Returns a response that says nothing about an operation, in either contract."""
    return JSONResponse({"reason": reason}, status)


class Guard:
    """ASGI middleware. It turns each exception and timeout into an unknown outcome."""

    def __init__(self, app: ASGIApp, settings: Settings, max_body: int, tokens: Tokens | None = None) -> None:
        self._app = app
        self._settings = settings
        self._max_body = max_body
        self._tokens = tokens
        self._slots = asyncio.Semaphore(settings.max_requests)

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Serves one request."""
        began = time.monotonic()

        async def measured(message: Message) -> None:
            if message["type"] == "http.response.start":
                operation = getattr(scope.get("route"), "name", "none")
                _DURATION.labels(operation, message["status"]).observe(time.monotonic() - began)
            await send(message)

        if response := await self._serve(scope, self._bounded(receive), measured):
            await response(scope, receive, measured)

    async def _serve(self, scope: Scope, receive: Receive, send: Send) -> JSONResponse | None:
        """Returns a response if the application has sent none."""
        headers = Headers(scope=scope)
        begin(headers)
        try:
            if self._tokens:
                await asyncio.to_thread(self._tokens.verify, headers.get("authorization", ""))
            if self._slots.locked():
                return failure(429, "the adapter has too many requests")
            async with self._slots, asyncio.timeout(self._settings.timeout_seconds):
                await self._app(scope, receive, send)
        except UnauthorizedError:
            return failure(401, "the request has no valid credential")
        except BusyError:
            return failure(429, "the provider limits the rate of requests")
        except NotImplementedError:
            return failure(501, "the adapter has no method for this request")
        except Exception as error:
            return failure(502, explain(error))
        return None

    def _bounded(self, receive: Receive) -> Receive:
        size = 0

        async def bounded() -> Message:
            nonlocal size
            message = await receive()
            size += len(message.get("body", b""))
            if size > self._max_body:
                raise HTTPException(413, "the request is too large")
            return message

        return bounded
