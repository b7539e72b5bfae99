"""The class that an account system's adapter extends."""

from abc import ABC, abstractmethod
from dataclasses import dataclass
from datetime import datetime
from decimal import Decimal
from typing import Literal
from urllib.parse import quote

from .ams_types import Account, Operation, Receipt, SandboxAccount, Statement, Validation

Status = Literal["OPEN", "FROZEN", "CLOSED"]
Code = Literal[
    "ACCOUNT_NOT_FOUND",
    "ACCOUNT_CLOSED",
    "ACCOUNT_FROZEN",
    "ACCOUNT_LOCKED",
    "CURRENCY_MISMATCH",
    "INSUFFICIENT_FUNDS",
    "LIMIT_EXCEEDED",
    "HOLD_NOT_FOUND",
    "REFERENCE_CONFLICT",
    "PARTY_NOT_FOUND",
    "OPERATION_NOT_FOUND",
    "UNSUPPORTED",
    "OTHER",
]


class RejectionError(Exception):
    """Raise it only if nothing was posted. Any other exception is an unknown outcome.

    The last four codes are for reads and validations. From a write, they are an unknown outcome too.
    """

    def __init__(self, code: Code, message: str) -> None:
        super().__init__(message)
        self.code = code


@dataclass(frozen=True)
class Context:
    """The payment of a request, and for a credit the rail and the receipt with which its money has arrived."""

    transaction_id: str | None = None
    rail: str | None = None
    receipt: str | None = None


def receipt(operation: Operation, at: datetime) -> Receipt:
    """Returns the receipt of an executed operation."""
    return Receipt(at=at, **operation.model_dump(include={"reference", "account", "amount", "currency"}))


def fingerprint(operation: Operation) -> str:
    """Returns a string that is equal for all copies of a request. Store it to detect a REFERENCE_CONFLICT."""
    amount = format(Decimal(operation.amount).normalize(), "f")
    parts = [operation.operation, operation.account, amount, operation.currency]
    optional = [operation.direction, operation.hold, operation.original]
    return "/".join(quote(part or "", safe="") for part in [*parts, *optional])


class AccountSystem(ABC):
    """The abstract methods are all that a credit-only system needs. Requests run concurrently.

    Any other system executes a reference at most once, and stores its result in the same transaction as the posting.
    """

    stateless: bool = False
    """True if the adapter stores no results, and `find_operation` searches the core. The tenant must set it too."""

    @abstractmethod
    async def health(self) -> None:
        """Reads from the core, and raises if that fails. After an outage, payhub may risk a credit once it passes."""

    @abstractmethod
    async def find_party(self, party_type: str, identifier: str, sub_id: str | None) -> Account:
        """Returns the account of an alias, or rejects with PARTY_NOT_FOUND."""

    @abstractmethod
    async def account(self, account: str) -> Account:
        """Returns an account, or rejects with ACCOUNT_NOT_FOUND."""

    @abstractmethod
    async def post(self, operation: Operation, context: Context) -> Receipt:
        """Debits or credits an account. A debit with `hold` posts that hold and ends it."""

    async def hold(self, operation: Operation, context: Context) -> Receipt:
        """Reserves an amount until it is posted or released."""
        raise NotImplementedError

    async def release(self, operation: Operation, context: Context) -> Receipt:
        """Ends a hold without a posting."""
        raise NotImplementedError

    async def find_operation(self, reference: str) -> Receipt:
        """Returns an executed operation from the primary database, or rejects with OPERATION_NOT_FOUND."""
        raise NotImplementedError

    async def statement(self, account: str, after: int, limit: int) -> Statement:
        """Returns the postings with a sequence above `after`, oldest first."""
        raise NotImplementedError

    async def list_holds(self, before: datetime, limit: int) -> list[Receipt]:
        """Returns payhub's open holds, oldest first."""
        raise RejectionError("UNSUPPORTED", "the adapter lists no holds")

    async def validate(self, credit: Validation, context: Context) -> Account:
        """Checks a credit before its money is taken from the payer."""
        raise NotImplementedError

    async def open_sandbox_account(self, account: str, opening: SandboxAccount) -> Account:
        """Opens a funded account for the conformance kit. It is served only with SANDBOX=1."""
        raise NotImplementedError

    async def set_sandbox_status(self, account: str, status: Status) -> Account:
        """Freezes, unfreezes or closes an account for the conformance kit. It is served only with SANDBOX=1."""
        raise NotImplementedError
