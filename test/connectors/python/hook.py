"""A screening hook for trace_test.go, which allows every payment."""

import logging

import payhub_connector as sdk
from pydantic import BaseModel


class _Input(BaseModel, extra="forbid"):
    role: str


class _Verdict(BaseModel):
    allowed: bool


async def _screen(job: sdk.Job[_Input]) -> sdk.Outcome[_Verdict]:
    if job.attempt == 1:
        return sdk.NotSent("the list is loading")  # The SDK logs this.
    logging.warning("screened in %s", job.trace_headers["traceparent"])
    return sdk.Done(_Verdict(allowed=True))


sdk.run(sdk.Handler("screen", _Input, execute=_screen, resolve=None))
