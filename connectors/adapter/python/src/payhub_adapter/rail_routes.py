"""Serves the rail contract with the methods of a Rail."""

import asyncio
from collections.abc import Awaitable, Callable
from datetime import UTC, datetime
from typing import Annotated
from urllib.parse import unquote

from fastapi import Body, Depends, FastAPI, Header, Request
from fastapi import Query as Parameter
from pydantic import AwareDatetime

from .errors import UnknownOutcomeError, log
from .hub import Hub
from .rail_base import Query, Rail, Webhook
from .rail_types import Capabilities, File, Operation, Party, QuoteRequest, Result, Submission, SubmissionRules
from .results import not_sent
from .server import implemented, new_app, run
from .settings import address

_QUERY_BY_SENDER = {"payout": "query", "collect": "query", "submit": "query_submission"}


def _has_queries(methods: set[str]) -> bool:
    """payhub queries all operations of a rail or none, so an adapter that lacks only some queries cannot start."""
    has_queries = not methods.isdisjoint(_QUERY_BY_SENDER.values())
    for sender, query in _QUERY_BY_SENDER.items():
        if sender not in methods or query in methods:
            continue
        if has_queries:
            raise ValueError(f"the adapter has a query, so {sender} needs {query}")
        log.warning("the adapter has %s without %s, so an open outcome needs a push or an operator", sender, query)
    return has_queries


def capabilities(rail: Rail) -> Capabilities:
    """Returns what follows from a rail's methods and declarations."""
    methods = implemented(rail, Rail)
    has_files = "write_file" in methods
    has_submissions = has_files or "submit" in methods
    if has_files != ("read_file" in methods):
        raise ValueError("write_file and read_file go together")
    if not isinstance(rail.submissions, SubmissionRules):
        raise TypeError("submissions must be a rail.SubmissionRules")
    kinds = {"payout": has_submissions or "payout" in methods, "collect": "collect" in methods}
    derived = {
        "files": has_files,
        "manual": "submit" not in methods,
        "query_with_members": True,
        "single_payouts": "payout" in methods,
    }
    return Capabilities.model_validate(
        {
            "operations": [kind for kind, is_served in kinds.items() if is_served],
            "submissions": rail.submissions.model_copy(update=derived) if has_submissions else None,
            "no_query": not _has_queries(methods),
            "party_lookup": "find_party" in methods,
            "charge_quote": "quote" in methods,
            "balance": "balance" in methods,
            "statement": "statement" in methods,
            "cancel": "cancel" in methods,
            "idempotent": rail.idempotent,
            "resend_within_seconds": rail.resend_within_seconds,
            "issuer": rail.issuer,
            "bank_codes": rail.bank_codes,
            "requires": rail.requires,
            "rules": rail.rules,
        }
    )


def _checked(result: Result, impossible: str) -> Result:
    """Rejects a state that this kind of request cannot prove."""
    if not isinstance(result, Result):
        raise UnknownOutcomeError("the adapter returned no result")
    if result.state == impossible:
        raise UnknownOutcomeError(f"the state {impossible} is not valid for this request")
    return result


def _of_submission(result: Result) -> Result:
    if result.state == "done":  # It would pay each member that the adapter has overlooked.
        raise UnknownOutcomeError("a submission cannot be done as a whole: return received, and list each paid member")
    return result


async def _send(deadline: datetime | None, call: Callable[[], Awaitable[Result]]) -> Result:
    seconds = (deadline - datetime.now(UTC)).total_seconds() if deadline else None
    if seconds is not None and seconds <= 0:
        return not_sent("the deadline has passed")  # An earlier copy may have been executed, so it is no rejection.
    async with asyncio.timeout(seconds):
        return _checked(await call(), impossible="none")


async def _query_of(
    reference: str,
    payhub_short_reference: Annotated[str, Header()],
    payhub_operation_kind: Annotated[str, Header()],
    payhub_provider_reference: Annotated[str, Header()] = "",
    payhub_refunds: Annotated[str, Header()] = "",
) -> Query:
    return Query(
        reference,
        payhub_short_reference,
        payhub_operation_kind,
        unquote(payhub_provider_reference) or None,
        unquote(payhub_refunds) or None,
    )


_Query = Annotated[Query, Depends(_query_of)]


def _add_operations(app: FastAPI, rail: Rail) -> None:
    @app.put("/operations/{reference}", name="send")
    async def send(reference: str, operation: Operation) -> object:
        method = rail.payout if operation.kind == "payout" else rail.collect
        return (await _send(operation.deadline, lambda: method(reference, operation))).to_wire()

    @app.get("/operations/{reference}", name="query")
    async def query(query: _Query) -> object:
        return _checked(await rail.query(query), impossible="notSent").to_wire()

    @app.post("/operations/{reference}/otp", name="authorize")
    async def authorize(query: _Query, otp: Annotated[str, Body(embed=True)]) -> object:
        return _checked(await rail.authorize(query, otp), impossible="notSent").to_wire()

    @app.post("/operations/{reference}/cancel", name="cancel")
    async def cancel(query: _Query) -> object:
        await rail.cancel(query)
        return {}


def _add_submissions(app: FastAPI, rail: Rail) -> None:
    @app.put("/submissions/{submission_id}", name="submit")
    async def submit(
        submission_id: str, submission: Submission, payhub_deadline: Annotated[AwareDatetime | None, Header()] = None
    ) -> object:
        return _of_submission(await _send(payhub_deadline, lambda: rail.submit(submission_id, submission))).to_wire()

    @app.post("/submissions/{submission_id}/query", name="querySubmissionWithMembers")
    async def query(submission_id: str, submission: Submission) -> object:
        result = await rail.query_submission(submission_id, submission)
        return _of_submission(_checked(result, impossible="notSent")).to_wire()

    @app.post("/submissions/{submission_id}/file", name="writeFile")
    async def write_file(submission_id: str, submission: Submission) -> object:
        return (await rail.write_file(submission_id, submission)).to_wire()

    @app.post("/responses", name="readFile")
    async def read_file(file: File) -> object:
        return (await rail.read_file(file)).to_wire()


def _add_reads(app: FastAPI, rail: Rail) -> None:
    declared = capabilities(rail).to_wire()

    @app.get("/capabilities", name="capabilities")
    async def read_capabilities() -> object:
        return declared

    @app.get("/parties", name="findParty")
    async def find_party(type: str, id: str, request: Request) -> object:
        optional = request.query_params
        party = {"partyIdType": type, "partyIdentifier": id, "partySubIdOrType": optional.get("subId")}
        return (await rail.find_party(Party.model_validate(party), optional.get("bankCode"))).to_wire()

    @app.post("/quotes", name="quoteCharge")
    async def quote(request: QuoteRequest) -> object:
        return (await rail.quote(request)).to_wire()

    @app.get("/balance", name="balance")
    async def balance() -> object:
        return (await rail.balance()).to_wire()

    @app.get("/statement", name="statement")
    async def statement(
        start: Annotated[AwareDatetime, Parameter(alias="from")], to: AwareDatetime, after: str | None = None
    ) -> object:
        return (await rail.statement(start, to, after)).to_wire()


def _webhooks(rail: Rail) -> FastAPI:
    if "webhook" not in implemented(rail, Rail):
        raise ValueError("WEBHOOK_LISTEN is set, but the adapter has no method webhook")
    app = new_app()
    hub = Hub.from_environment()

    @app.api_route("/{path:path}", methods=["GET", "POST", "PUT"])
    async def webhook(request: Request) -> object:
        received = Webhook(request.url.path, request.url.query, request.headers, await request.body())
        acknowledgement = await rail.webhook(received, hub)
        return {} if acknowledgement is None else acknowledgement

    return app


def serve(rail: Rail) -> None:
    """Serves a rail with the settings of the environment, until SIGTERM or SIGINT."""
    app = new_app()
    _add_operations(app, rail)
    _add_submissions(app, rail)
    _add_reads(app, rail)
    run(9200, app, _webhooks(rail) if address("WEBHOOK_LISTEN") else None)
