"""Builds the results of a rail."""

from collections.abc import Callable, Iterable
from datetime import datetime
from decimal import Decimal

from .errors import UnknownOutcomeError, explain
from .rail_types import Amount, Push, Result, SubmissionResult


def money(amount: str | int | Decimal, currency: str) -> Amount:
    """Returns an amount in major units. payhub validates it, so that an invalid charge holds up no outcome."""
    if isinstance(amount, float):
        raise TypeError("money must not be a float: read the provider's JSON with parse_float=Decimal")
    text = format(amount, "f") if isinstance(amount, Decimal) else str(amount)
    return Amount.model_construct(amount=text, currency=currency)


def done(provider_reference: str | None, amount: Amount | None, charge: Amount | None = None) -> Result:
    """The money has moved. Pass the amount that the provider reports, which payhub compares with the payment's."""
    return Result(state="done", provider_reference=provider_reference, amount=amount, charge=charge)


def pending(provider_reference: str | None = None, expected_by: datetime | None = None) -> Result:
    """The provider has accepted the operation. payhub does not poll before expected_by."""
    return Result(state="pending", provider_reference=provider_reference, expected_by=expected_by)


def rejected(code: str, reason: str) -> Result:
    """No money has moved, and none will. Never return this for a timeout or a duplicate."""
    return Result(state="rejected", code=code, reason=reason)


def low_float(reason: str) -> Result:
    """The tenant's account at the provider lacks the amount. payhub tries again later, and sends smaller payouts."""
    return Result(state="rejected", halted=True, scope="amount", reason=reason)


def not_sent(reason: str) -> Result:
    """This request provably did not reach the provider."""
    return Result(state="notSent", reason=reason)


def not_found() -> Result:
    """A query shows that the provider has no such operation or submission, so payhub may send it again."""
    return Result(state="none")


def received(
    members: Iterable[Push] = (), *, provider_reference: str | None = None, expected_by: datetime | None = None
) -> SubmissionResult:
    """The provider has the submission. A member that is not listed stays pending."""
    return SubmissionResult(
        state="pending", members=list(members), provider_reference=provider_reference, expected_by=expected_by
    )


def duplicate() -> SubmissionResult:
    """The provider already had the submission's id."""
    return SubmissionResult(state="pending", duplicate=True)


def member(reference: str | None, result: Result) -> Push:
    """Returns the result of the operation with this reference or short reference."""
    if not isinstance(result, Result):
        raise UnknownOutcomeError("the adapter returned no result")
    return Push(reference=reference, **dict(result))


def members[Row](rows: Iterable[Row], reference: Callable[[Row], str], result: Callable[[Row], Result]) -> list[Push]:
    """Maps a provider's rows. If `result` fails for a row, that member is pending and the others keep their results."""
    listed = []
    for row in rows:
        name = reference(row)
        try:
            listed.append(member(name, result(row)))
        except Exception as error:
            listed.append(Push(reference=name, state="pending", reason=explain(error)))
    return listed
