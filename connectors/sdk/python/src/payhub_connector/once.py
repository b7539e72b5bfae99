"""Sends at most once to a target that neither deduplicates nor can be queried."""

import contextlib
import time
from collections.abc import Awaitable, Callable
from dataclasses import dataclass

import grpc
from pydantic import BaseModel

from .outcomes import Fatal, NotSent, Outcome, Unknown

SENT = "payhubSent"
_HINT = f"If it was not, set the task's variable {SENT} to false, and resolve the incident"


@dataclass(frozen=True)
class Lease:
    """What one delivery needs to claim the right to send."""

    mark: Callable[[bool], Awaitable[None]]
    """Stores the task's variable SENT."""
    ends: float
    """The earliest time.monotonic() at which another worker can get the job."""


async def send_once[Out: BaseModel](
    was_sent: bool, lease: Lease, execute: Callable[[], Awaitable[Outcome[Out]]]
) -> Outcome[Out]:
    """Mark the job, and then send. Every later delivery sees a mark that was stored during the lease."""
    if was_sent:
        return Fatal(f"an earlier request may have been executed. {_HINT}")
    try:
        await lease.mark(True)
    except grpc.aio.AioRpcError as error:
        return NotSent(f"the request cannot be announced: {error.code().name}")
    if time.monotonic() >= lease.ends:
        return Fatal(f"the lease has ended, so another worker's request may have been executed. {_HINT}")
    outcome = await execute()
    if isinstance(outcome, Unknown):
        return Fatal(f"the request may have been executed: {outcome.message}. {_HINT}")
    if isinstance(outcome, NotSent):
        with contextlib.suppress(grpc.aio.AioRpcError):  # The next delivery then raises an incident.
            await lease.mark(False)
    return outcome
