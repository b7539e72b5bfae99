"""Serves the account system contract with the methods of an AccountSystem."""

import os
from collections.abc import AsyncIterator
from decimal import Decimal
from typing import Annotated
from urllib.parse import unquote

from fastapi import Depends, FastAPI, HTTPException, Query, Request, Response
from fastapi.responses import JSONResponse
from pydantic import AwareDatetime

from .ams_base import AccountSystem, Context, RejectionError
from .ams_types import Operation, SandboxAccount, SandboxStatus, Validation
from .errors import BusyError, UnknownOutcomeError, log
from .server import implemented, new_app, run

_NOT_STATELESS = "the adapter is stateless, so its tenant must set accountSystem.stateless"


async def _context_of(request: Request) -> Context:
    names = ["payhub-transaction-id", "payhub-rail", "payhub-receipt"]
    return Context(*(unquote(request.headers.get(name, "")) or None for name in names))


async def _positive(operation: Operation) -> Operation:
    if Decimal(operation.amount) <= 0:
        raise HTTPException(400, "the amount must be positive")
    return operation


_Context = Annotated[Context, Depends(_context_of)]
_Operation = Annotated[Operation, Depends(_positive)]


def _add_reads(app: FastAPI, system: AccountSystem) -> None:
    @app.get("/health", name="health")
    async def health() -> object:
        await system.health()
        return {}

    @app.get("/parties", name="lookUpParty")
    async def find_party(type: str, id: str, sub_id: Annotated[str | None, Query(alias="subId")] = None) -> object:
        return (await system.find_party(type, id, sub_id)).to_wire()

    # An account number may have a slash.
    @app.get("/accounts/{account:path}/statement", name="getStatement")
    async def statement(account: str, after: int, limit: int) -> object:
        return (await system.statement(account, after, limit)).to_wire()

    @app.get("/accounts/{account:path}", name="getAccount")
    async def account(account: str) -> object:
        return (await system.account(account)).to_wire()

    @app.get("/operations", name="findOperation")
    async def find_operation(reference: str) -> object:
        return (await system.find_operation(reference)).to_wire()

    @app.get("/holds", name="listHolds")
    async def list_holds(before: AwareDatetime, limit: int) -> object:
        return {"holds": [hold.to_wire() for hold in await system.list_holds(before, limit)]}

    @app.post("/validations", name="validate")
    async def validate(credit: Validation, context: _Context) -> object:
        return (await system.validate(credit, context)).to_wire()


def _add_writes(app: FastAPI, system: AccountSystem) -> None:
    async def guarded(request: Request) -> AsyncIterator[None]:
        if system.stateless and request.headers.get("payhub-at-most-once") != "true":
            log.warning(_NOT_STATELESS)
            raise HTTPException(400, _NOT_STATELESS)
        try:
            yield
        except BusyError as error:  # After a 429, payhub would send the write again.
            raise UnknownOutcomeError("the core limits the rate of requests") from error

    guard = [Depends(guarded)]

    @app.post("/holds", name="hold", dependencies=guard)
    async def hold(operation: _Operation, context: _Context) -> object:
        return (await system.hold(operation, context)).to_wire()

    @app.post("/postings", name="post", dependencies=guard)
    async def post(operation: _Operation, context: _Context) -> object:
        if operation.direction is None:
            raise HTTPException(400, "a posting needs a direction")
        return (await system.post(operation, context)).to_wire()

    @app.post("/releases", name="release", dependencies=guard)
    async def release(operation: _Operation, context: _Context) -> object:
        return (await system.release(operation, context)).to_wire()


def _add_sandbox(app: FastAPI, system: AccountSystem) -> None:
    @app.put("/sandbox/accounts/{account}", name="openSandboxAccount")
    async def open_account(account: str, opening: SandboxAccount) -> object:
        return (await system.open_sandbox_account(account, opening)).to_wire()

    @app.put("/sandbox/accounts/{account}/status", name="setSandboxStatus")
    async def set_status(account: str, change: SandboxStatus) -> object:
        return (await system.set_sandbox_status(account, change.status)).to_wire()


def serve(system: AccountSystem) -> None:
    """Serves an account system with the settings of the environment, until SIGTERM or SIGINT."""
    implemented(system, AccountSystem)  # It rejects a method that is not async.
    app = new_app()

    @app.exception_handler(RejectionError)
    async def rejected(request: Request, error: RejectionError) -> Response:
        return JSONResponse({"code": error.code, "message": str(error)}, 422 if request.method == "POST" else 404)

    _add_reads(app, system)
    _add_writes(app, system)
    if os.environ.get("SANDBOX") == "1":
        _add_sandbox(app, system)
    run(9100, app)
