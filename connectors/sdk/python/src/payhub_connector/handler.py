"""The declaration of a job type."""

from collections.abc import Awaitable, Callable, Collection, Mapping
from dataclasses import KW_ONLY, dataclass, field

from pydantic import BaseModel

from .outcomes import Outcome


@dataclass(frozen=True)
class Job[In: BaseModel]:
    """One delivery of a job, with validated input and resolved secrets."""

    input: In = field(repr=False)
    headers: Mapping[str, str] = field(repr=False)
    idempotency_key: str
    """The same for every delivery of this work. Send it with every request."""
    tenant: str
    """The variable `tenantId`, which payhub's flows set; else empty."""
    trace_headers: Mapping[str, str]
    """W3C trace context to send to the target."""
    process_instance_key: int
    attempt: int


@dataclass(frozen=True)
class Handler[In: BaseModel, Out: BaseModel]:
    """Serves one job type. A job can be delivered twice, so its target deduplicates, or it is `at_most_once`."""

    job_type: str
    input_type: type[In]
    _: KW_ONLY
    execute: Callable[[Job[In]], Awaitable[Outcome[Out]]]
    """Sends the request. An exception is an unknown outcome, or a failure if there is no resolver."""
    resolve: Callable[[Job[In]], Awaitable[Outcome[Out]]] | None
    """Queries the target for the idempotency key. Pass None without a side effect, or with `at_most_once`."""
    key: Callable[[In], str] | None = None
    """Returns a business key to use as the idempotency key."""
    secret_inputs: Collection[str] = ()
    """JSON pointers of the input strings that may hold secret references."""
    at_most_once: bool = False
    """For a target without keys or queries. An unknown outcome raises an incident, and is never sent again."""
    health: Callable[[], Awaitable[object]] | None = None
    """Reads from the target for /health, and raises if that fails."""

    def __post_init__(self) -> None:
        if self.at_most_once and self.resolve is not None:
            raise ValueError("at_most_once is for a target that cannot be queried, so pass resolve=None")
