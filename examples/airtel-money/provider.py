"""A client of Airtel's API. It keeps nothing but its token."""

import asyncio
import json
import os
import time
from decimal import Decimal
from typing import Any

import httpx

Json = dict[str, Any]

COUNTRY = os.environ["AIRTEL_COUNTRY"]
CURRENCY = os.environ["AIRTEL_CURRENCY"]
CREDENTIALS = {
    "client_id": os.environ["AIRTEL_CLIENT_ID"],
    "client_secret": os.environ["AIRTEL_CLIENT_SECRET"],
    "grant_type": "client_credentials",
}


class NotSentError(Exception):
    """The request provably did nothing at Airtel."""


def encode(value: object) -> str:
    """Writes a Decimal as a JSON number, without making it a float."""
    if isinstance(value, Decimal):
        return format(value, "f")
    if isinstance(value, dict):
        return "{" + ",".join(f"{json.dumps(name)}:{encode(member)}" for name, member in value.items()) + "}"
    return json.dumps(value)


class Client:
    """Calls Airtel with a valid token."""

    def __init__(self) -> None:
        self._http = httpx.AsyncClient(
            base_url=os.environ["AIRTEL_URL"], headers={"Content-Type": "application/json"}, timeout=8
        )
        self._lock = asyncio.Lock()
        self._bearer = ""
        self._expires = 0.0

    async def call(self, method: str, path: str, body: Json | None = None) -> Json:
        """Sends a request, and once more if its token is rejected."""
        content = None if body is None else encode(body)
        bearer = ""
        for _ in range(2):
            bearer = await self._token(rejected=bearer)
            headers = {"Authorization": f"Bearer {bearer}", "X-Country": COUNTRY, "X-Currency": CURRENCY}
            response = await self._http.request(method, path, content=content, headers=headers)
            parsed: Json = response.json(parse_float=str)
            if response.status_code != httpx.codes.UNAUTHORIZED and parsed.get("error") != "invalid_token":
                return parsed
        raise NotSentError("Airtel rejects the token")

    async def _token(self, rejected: str) -> str:
        """A token lasts three minutes."""
        async with self._lock:
            if self._bearer == rejected or time.monotonic() >= self._expires:
                try:
                    issued = (await self._http.post("/auth/oauth2/token", json=CREDENTIALS)).json()
                    self._bearer = issued["access_token"]
                    self._expires = time.monotonic() + int(issued["expires_in"]) / 2
                except (httpx.HTTPError, KeyError, ValueError) as error:
                    raise NotSentError("Airtel cannot be reached, or issues no token") from error
            return self._bearer
