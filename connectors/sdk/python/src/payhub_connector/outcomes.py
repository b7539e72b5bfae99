"""What a handler can report about a request."""

from collections.abc import Mapping
from dataclasses import dataclass, field

from pydantic import BaseModel


@dataclass(frozen=True)
class Done[Out: BaseModel]:
    """The request was executed. The fields of `output` become process variables."""

    output: Out


@dataclass(frozen=True)
class Rejected:
    """The request was not executed, and a retry would fail too. It becomes the BPMN error `code`."""

    code: str
    message: str
    variables: Mapping[str, object] = field(default_factory=dict)


@dataclass(frozen=True)
class NotSent:
    """The request was certainly not executed. From a resolver: the target has no trace of the key."""

    message: str
    busy: bool = False
    """A rate limit held the request back, which costs no retry."""
    retry_after: float | None = None
    """The delay in seconds that the target asked for."""


@dataclass(frozen=True)
class Unknown:
    """The request may have been executed. The resolver is called before anything is sent again."""

    message: str


@dataclass(frozen=True)
class Fatal:
    """An operator is needed. The job gets an incident."""

    message: str


type Outcome[Out: BaseModel] = Done[Out] | Rejected | NotSent | Unknown | Fatal
