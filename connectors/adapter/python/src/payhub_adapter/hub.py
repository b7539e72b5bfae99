"""The requests that a rail's adapter sends to payhub."""

import httpx

from .errors import UnknownOutcomeError
from .message import Message
from .rail_types import Incoming, Push, Result, Validation, ValidationResult
from .results import member
from .settings import variables


class Hub:
    """A client of payhub. A method raises unless payhub has accepted the request, so the provider repeats its own."""

    def __init__(self, url: str, tenant: str, rail: str, key: str) -> None:
        self._client = httpx.AsyncClient(base_url=url, timeout=30)
        self._place = f"{tenant}/{rail}"
        self._headers = {"Authorization": f"Bearer {key}"}

    @classmethod
    def from_environment(cls) -> Hub:
        """Returns the client that the variables HUB_* describe."""
        values = variables("HUB_URL", "HUB_TENANT", "HUB_RAIL", "HUB_KEY")
        if not values:
            raise ValueError("set HUB_URL, HUB_TENANT, HUB_RAIL and HUB_KEY, with which the adapter reports to payhub")
        return cls(*values)

    async def push(self, reference: str | None, result: Result | None = None) -> None:
        """Pushes an operation's result. Without a result, payhub queries the operation."""
        await self._post("results", member(reference, result) if result else Push(reference=reference))

    async def report_incoming(self, payment: Incoming) -> str:
        """Reports money that payhub did not request, and returns its transaction id."""
        return str((await self._post("incoming", payment)).json()["transactionId"])

    async def validate_incoming(self, payment: Validation) -> ValidationResult:
        """Checks an account before the provider takes the customer's money."""
        return ValidationResult.model_validate_json((await self._post("validations", payment)).content)

    async def call_back(self, callback_url: str) -> None:
        """Makes payhub query the operation that came with this address."""
        _check(await self._client.post(callback_url))

    async def _post(self, route: str, body: Message) -> httpx.Response:
        path = f"/rails/{route}/{self._place}"
        return _check(await self._client.post(path, json=body.to_wire(), headers=self._headers))


def _check(response: httpx.Response) -> httpx.Response:
    if not response.is_success:  # The message of raise_for_status would show a callback's secret.
        raise UnknownOutcomeError(f"payhub returned HTTP {response.status_code}")
    return response
