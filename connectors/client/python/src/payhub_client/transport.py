"""Sends calls, with or without asyncio. The rules of both are in `retry`."""

import asyncio
import os
import time
from collections.abc import AsyncIterator, Iterator, Mapping
from typing import Any, Self
from urllib.parse import urlencode

import httpx

from .call import Call, Parser, fields
from .message import Message
from .retry import Attempts


class _Settings[H: (httpx.Client, httpx.AsyncClient)]:
    _http_type: type[H]

    def __init__(
        self,
        url: str,
        key: str | None = None,
        *,
        tenant: str | None = None,
        http: H | None = None,
        max_attempts: int = 6,
        timeout: float = 30,
    ) -> None:
        self._url = url.removesuffix("/")
        bearer = key and f"Bearer {key.strip()}"  # A key from a file ends in a line break.
        self._headers = {"Prefer": "wait=5", "Authorization": bearer, "Platform-TenantId": tenant}
        self._given: H | None = http
        self._own: dict[int, H] = {}
        self._max_attempts = max_attempts
        self._timeout = timeout

    def _http(self) -> H:
        """Each process has its own connections. Forked workers that shared one would read each other's responses."""
        if self._given:
            return self._given
        pid = os.getpid()
        return self._own.get(pid) or self._own.setdefault(pid, self._http_type(timeout=self._timeout))

    def _build(self, call: Call) -> httpx.Request:
        """Its errors quote neither the address nor a header, which may hold secrets."""
        if not self._url.lower().startswith(("http://", "https://")):
            raise ValueError("the URL must be like https://hub.example")
        media_type = "application/json" if call.file is None else "application/octet-stream"
        given = {**self._headers, "Idempotency-Key": call.key, "Content-Type": media_type}
        headers = {name: value for name, value in given.items() if value}
        for name, value in headers.items():
            if not (value.isascii() and value.isprintable() and value == value.strip()):
                raise ValueError(f"the header {name} must be printable ASCII")
        url = self._url + call.path + (f"?{urlencode(call.query)}" if call.query else "")
        return self._http().build_request(call.method, url, headers=headers, content=call.file, json=call.body)


def _any_object(call: Call, content: bytes) -> dict[str, Any]:
    return fields(call, content) if content or call.method != "DELETE" else {}


class Transport(_Settings[httpx.Client]):
    """Blocks during a call."""

    _http_type = httpx.Client

    def request(
        self, method: str, path: str, idempotency_key: str | None = None, body: Mapping[str, object] | None = None
    ) -> dict[str, Any]:
        """Calls any JSON route with retries, and returns the response's object."""
        return self._send(Call(method, path, idempotency_key, body=body), _any_object)

    def _send[T](self, call: Call, parse: Parser[T]) -> T:
        request, attempts = self._build(call), Attempts(call, self._max_attempts)
        while True:
            try:
                return parse(call, attempts.content(self._http().send(request, follow_redirects=False)))
            except Attempts.FAILURES as failure:
                time.sleep(attempts.backoff(failure))

    def _objects(self, call: Call | None) -> Iterator[dict[str, Any]]:
        while call:
            yield (page := self._send(call, fields))
            call = call.after(page)

    def _pages[M: Message](self, call: Call, model: type[M]) -> Iterator[M]:
        return (model.model_validate(page) for page in self._objects(call))

    def _items[M: Message](self, call: Call, model: type[M]) -> Iterator[M]:
        return (model.model_validate(item) for page in self._objects(call) for item in page["items"])


class AsyncTransport(_Settings[httpx.AsyncClient]):
    """Belongs to one event loop. A cancelled call may have taken effect."""

    _http_type = httpx.AsyncClient

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        if own := self._own.pop(os.getpid(), None):
            await own.aclose()

    async def request(
        self, method: str, path: str, idempotency_key: str | None = None, body: Mapping[str, object] | None = None
    ) -> dict[str, Any]:
        """Calls any JSON route with retries, and returns the response's object."""
        return await self._send(Call(method, path, idempotency_key, body=body), _any_object)

    async def _send[T](self, call: Call, parse: Parser[T]) -> T:
        request, attempts = self._build(call), Attempts(call, self._max_attempts)
        while True:
            try:
                return parse(call, attempts.content(await self._http().send(request, follow_redirects=False)))
            except Attempts.FAILURES as failure:
                await asyncio.sleep(attempts.backoff(failure))

    async def _objects(self, call: Call | None) -> AsyncIterator[dict[str, Any]]:
        while call:
            yield (page := await self._send(call, fields))
            call = call.after(page)

    def _pages[M: Message](self, call: Call, model: type[M]) -> AsyncIterator[M]:
        return (model.model_validate(page) async for page in self._objects(call))

    def _items[M: Message](self, call: Call, model: type[M]) -> AsyncIterator[M]:
        return (model.model_validate(item) async for page in self._objects(call) for item in page["items"])
