"""A rail that misbehaves as its reference says, and that echoes the arguments of the methods that no scaffold has."""

import os
from datetime import datetime
from typing import cast

from fastapi import HTTPException
from payhub_adapter import rail


def _result(name: str) -> rail.Result:
    if name == "throws":
        return rail.Result(state="returned", misspelt="canary")  # type: ignore[call-arg]
    if name == "forwards":
        raise HTTPException(429, "canary")
    if name == "busy":
        raise rail.BusyError
    if name == "unlisted":
        raise rail.UnknownOutcomeError("E4711")
    results = {
        "paid": rail.done("R1", None, rail.money("26.875", "NGN")),
        "none": rail.not_found(),
        "notSent": rail.not_sent("down"),
    }
    return cast(rail.Result, results.get(name))


class _Probe(rail.Rail):
    async def collect(self, reference: str, operation: rail.Operation) -> rail.Result:
        if reference == "waits":
            await rail.Hub.from_environment().call_back(operation.callback_url or "")
            return rail.pending()
        return _result(reference)

    async def query(self, query: rail.Query) -> rail.Result:
        return _result(query.reference)

    async def authorize(self, query: rail.Query, otp: str) -> rail.Result:
        return rail.pending(f"{query.provider_reference} {otp}")

    async def submit(self, submission_id: str, submission: rail.Submission) -> rail.Result:
        return _result(submission_id)

    async def query_submission(self, submission_id: str, submission: rail.Submission) -> rail.Result:
        return rail.received(rail.members(submission.members, lambda m: m.reference, lambda m: _result(m.reference)))

    async def write_file(self, submission_id: str, submission: rail.Submission) -> rail.File:
        return rail.File(name=submission_id, content="YQ==")

    async def read_file(self, file: rail.File) -> rail.Reading:
        return rail.Reading(unreadable=file.name)

    async def quote(self, request: rail.QuoteRequest) -> rail.Result:
        return rail.done(None, None, request.amount)

    async def statement(self, start: datetime, end: datetime, after: str | None) -> rail.Statement:
        return rail.Statement(movements=[], next=f"{start.year} {end.year} {after}")

    async def webhook(self, request: rail.Webhook, hub: rail.Hub) -> object:
        if request.headers.get("x-signature") != request.body.decode():
            raise rail.UnauthorizedError
        await hub.push(request.query, _result("paid"))
        return await hub.validate_incoming(rail.Validation(account="1", amount=rail.ValidationAmount(currency="USD")))


if os.environ["SUBMISSIONS"] == "unqueried":
    del _Probe.query_submission
rail.serve(_Probe())
