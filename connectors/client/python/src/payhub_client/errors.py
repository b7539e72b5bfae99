"""The errors of a call."""

import httpx

from .api_types import FieldError, Payment, Problem


def _restore(kind: type[Exception], args: tuple[object, ...]) -> Exception:
    error = kind.__new__(kind)
    error.args = args
    return error


class _PicklableError(Exception):
    """Crosses a process boundary. By default, pickle would call the constructor with only the message."""

    def __reduce__(self) -> tuple[object, ...]:
        return _restore, (type(self), self.args), self.__dict__


class ApiError(_PicklableError):
    """The hub has rejected a call, which has had no effect. Branch on `code`."""

    def __init__(self, response: httpx.Response) -> None:
        self.status = response.status_code
        self.request_id: str | None = response.headers.get("X-Request-Id")
        self.code = ""
        self.detail = response.reason_phrase
        self.errors: list[FieldError] = []
        try:
            problem = Problem.model_validate_json(response.content)
            if response.headers.get("Content-Type") == "application/problem+json" and problem.status == self.status:
                self.code, self.detail, self.errors = problem.code, problem.detail, problem.errors or []
        except ValueError:  # A proxy's error has another form, and then no code.
            pass
        super().__init__(f"{self.status} {self.code}: {self.detail}")


class UnknownOutcomeError(_PicklableError):
    """A call may have taken effect. Repeat it with the same idempotency key, and never with a new one."""

    def __init__(self, idempotency_key: str | None, cause: Exception) -> None:
        super().__init__(f"the outcome is unknown; repeat the call with the same idempotency key: {cause}")
        self.idempotency_key = idempotency_key


class WaitTimeoutError(TimeoutError):
    """A payment is not final yet, and may still be paid."""

    def __init__(self, payment: Payment) -> None:
        super().__init__(f"the payment {payment.id} is still {payment.state}")
        self.payment = payment

    def __reduce__(self) -> tuple[object, ...]:
        return type(self), (self.payment,)
