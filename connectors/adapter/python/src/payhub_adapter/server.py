"""Runs the listeners of an adapter until it is told to stop."""

import asyncio
import inspect
import logging
import signal
import socket
import ssl
from collections.abc import Iterator
from contextlib import contextmanager

import uvicorn
from fastapi import FastAPI, Request, Response
from fastapi.exceptions import RequestValidationError
from prometheus_client import CONTENT_TYPE_LATEST, generate_latest
from starlette.exceptions import HTTPException

from .errors import explain, log
from .guard import Guard, Tokens, failure
from .settings import Settings, address, read_settings

_MAX_BODY = 64 << 20  # An uploaded file has up to 32 MiB, and comes in base64.
_MAX_WEBHOOK_BODY = 1 << 20
_OWN_STATUSES = {400, 404, 405, 413}  # None of them says anything about an operation.
_KEEP_ALIVE_SECONDS = 120  # The hub must close an idle connection first, or a request could be lost on it.


def implemented(adapter: object, base: type) -> set[str]:
    """Returns the names of the methods that an adapter overrides."""
    methods = inspect.getmembers(base, inspect.iscoroutinefunction)
    names = {name for name, default in methods if getattr(type(adapter), name) is not default}
    for name in names:
        if not inspect.iscoroutinefunction(getattr(adapter, name)):
            raise ValueError(f"{type(adapter).__name__}.{name} must be defined with async def")
    return names


def new_app() -> FastAPI:
    """Returns an application that gives an invalid request the status 400. FastAPI's 422 is a rejection to payhub."""
    app = FastAPI(openapi_url=None, redirect_slashes=False)

    @app.exception_handler(RequestValidationError)
    async def invalid(_request: Request, error: RequestValidationError) -> Response:
        first = error.errors()[0]
        return failure(400, f"{'.'.join(map(str, first['loc']))}: {first['msg']}")

    @app.exception_handler(HTTPException)
    async def failed(_request: Request, error: HTTPException) -> Response:
        if error.status_code in _OWN_STATUSES:
            return failure(error.status_code, error.detail)
        return failure(502, explain(error))  # After a provider's 429, payhub would send a credit again.

    return app


def _management() -> FastAPI:
    app = new_app()

    @app.get("/health")
    async def health() -> dict[str, str]:
        return {"status": "UP"}

    @app.get("/metrics")
    async def metrics() -> Response:
        return Response(generate_latest(), media_type=CONTENT_TYPE_LATEST)

    return app


class _Listener(uvicorn.Server):
    def __init__(self, title: str, config: uvicorn.Config, at: tuple[str, int]) -> None:
        super().__init__(config)
        config.load()
        self.socket = socket.create_server(at, family=socket.AF_INET6 if ":" in at[0] else socket.AF_INET)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        log.info("%s on %s:%d", title, at[0], self.socket.getsockname()[1])

    @contextmanager
    def capture_signals(self) -> Iterator[None]:
        """Leaves the signals to _serve, which stops all listeners together."""
        yield


def _config(app: FastAPI) -> uvicorn.Config:
    # The access log is off, because a lookup has a phone number in its URL.
    return uvicorn.Config(
        app, log_config=None, access_log=False, lifespan="off", ws="none", timeout_keep_alive=_KEEP_ALIVE_SECONDS
    )


def _listeners(settings: Settings, contract: FastAPI, webhooks: FastAPI | None) -> Iterator[_Listener]:
    if at := address("MANAGEMENT_LISTEN"):
        yield _Listener("management", _config(_management()), at)
    if webhooks and (at := address("WEBHOOK_LISTEN")):
        webhooks.add_middleware(Guard, settings, _MAX_WEBHOOK_BODY)
        yield _Listener("webhooks", _config(webhooks), at)
    contract.add_middleware(Guard, settings, _MAX_BODY, Tokens(*settings.oauth) if settings.oauth else None)
    config = _config(contract)
    if settings.tls:
        config.ssl_certfile, config.ssl_keyfile = settings.tls
    if settings.client_ca:
        config.ssl_ca_certs, config.ssl_cert_reqs = settings.client_ca, ssl.CERT_REQUIRED
    yield _Listener("listening", config, settings.listen)


async def _serve(listeners: list[_Listener]) -> None:
    def stop() -> None:
        for listener in listeners:
            listener.should_exit = True

    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda *_: stop())
    await asyncio.gather(*(listener.serve([listener.socket]) for listener in listeners))


def run(default_port: int, contract: FastAPI, webhooks: FastAPI | None = None) -> None:
    """Serves until SIGTERM or SIGINT, and then finishes the requests that have begun."""
    logging.basicConfig(format="%(asctime)s %(levelname)s %(message)s")
    log.setLevel(logging.INFO)  # At this level httpx would log URLs, which may hold secrets.
    asyncio.run(_serve(list(_listeners(read_settings(default_port), contract, webhooks))))
