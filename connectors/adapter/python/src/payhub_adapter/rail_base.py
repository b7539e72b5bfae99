"""The class that a rail's adapter extends."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime

from .hub import Hub
from .rail_types import (
    Amount,
    File,
    Operation,
    Party,
    PartyResult,
    QuoteRequest,
    Reading,
    Result,
    Rules,
    Statement,
    Submission,
    SubmissionRules,
)


@dataclass(frozen=True)
class Query:
    """Names an operation, which may never have been sent. provider_reference is absent after a lost response."""

    reference: str
    short_reference: str
    kind: str
    provider_reference: str | None = None
    refunds: str | None = None


@dataclass(frozen=True)
class Webhook:
    """A request that claims to come from the provider. The names of its headers are in lower case."""

    path: str
    query: str
    headers: Mapping[str, str]
    body: bytes


class Rail:
    """Override the methods that the provider has. An exception or a timeout in any of them is an unknown outcome.

    The attributes are the contract's capabilities that no method implies. Each guarantee is off until you declare it.
    """

    idempotent: bool = False
    resend_within_seconds: int | None = None
    submissions: SubmissionRules = SubmissionRules()
    issuer: str | None = None
    bank_codes: str | None = None
    requires: Mapping[str, Sequence[str]] | None = None
    rules: Mapping[str, Rules] | None = None

    async def payout(self, reference: str, operation: Operation) -> Result:
        """Pays a party. It is cancelled at the operation's deadline."""
        raise NotImplementedError

    async def collect(self, reference: str, operation: Operation) -> Result:
        """Requests money from a party. It is cancelled at the operation's deadline."""
        raise NotImplementedError

    async def query(self, query: Query) -> Result:
        """Returns the state of a payout or a collection."""
        raise NotImplementedError

    async def authorize(self, query: Query, otp: str) -> Result:
        """Gives the provider the payer's one-time password."""
        raise NotImplementedError

    async def cancel(self, query: Query) -> None:
        """Requests that a pending payout not be executed. Only a later query says whether it was."""
        raise NotImplementedError

    async def submit(self, submission_id: str, submission: Submission) -> Result:
        """Sends a set of payouts, and returns `received`. Beside `payout`, it gets only the rows of batches."""
        raise NotImplementedError

    async def query_submission(self, submission_id: str, submission: Submission) -> Result:
        """Returns `received` with the members' results. The submission may never have been sent."""
        raise NotImplementedError

    async def write_file(self, submission_id: str, submission: Submission) -> File:
        """Writes the file of a submission. Without `submit`, operators carry it to the provider."""
        raise NotImplementedError

    async def read_file(self, file: File) -> Reading:
        """Reads a provider's file that an operator has uploaded. It must have no side effect."""
        raise NotImplementedError

    async def find_party(self, party: Party, bank_code: str | None) -> PartyResult:
        """Looks up a party before money moves."""
        raise NotImplementedError

    async def quote(self, request: QuoteRequest) -> Result:
        """Returns `done` with the charge that the provider will take, or `rejected`."""
        raise NotImplementedError

    async def balance(self) -> Amount:
        """Returns the float that payouts draw on."""
        raise NotImplementedError

    async def statement(self, start: datetime, end: datetime, after: str | None) -> Statement:
        """Returns one page of the movements from `start` to before `end`."""
        raise NotImplementedError

    async def webhook(self, request: Webhook, hub: Hub) -> object:
        """Passes the provider's news to payhub, and returns the JSON of the acknowledgement.

        Verify the provider's signature first, and raise UnauthorizedError if it is wrong.
        """
        raise NotImplementedError
