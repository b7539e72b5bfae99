"""Activates jobs, extends their leases and reports their outcomes."""

import asyncio
import contextlib
import json
import logging
import os
import random
import signal
import socket
import time
from collections.abc import Awaitable, Callable, Iterable
from typing import TYPE_CHECKING, Any, cast

import grpc
from pydantic_core import to_jsonable_python

# pyzeebe's own worker parses decimals as floats and cannot set variables, so its gRPC stub is used directly.
from pyzeebe.proto import gateway_pb2 as pb
from pyzeebe.proto.gateway_pb2_grpc import GatewayStub

from .delivery import MARKER, Delivery, variable_names
from .handler import Handler
from .management import DURATION, LOST, RUNNING, listening
from .once import SENT, Lease
from .outcomes import Done, Fatal, NotSent, Outcome, Rejected, Unknown
from .secrets import RedactingFormatter, SecretProvider, Secrets, from_environment
from .settings import Settings, connect

if TYPE_CHECKING:
    from pyzeebe.proto.gateway_pb2_grpc import GatewayAsyncStub

_log = logging.getLogger("payhub_connector")

# A cancelled poll can lose jobs for a whole lease, so polls are short and a stop waits for the last one.
_POLL_MS = 1000
_DRAIN_SECONDS = 9
_KINDS: dict[type, str] = {Done: "done", Rejected: "rejected", NotSent: "notSent", Unknown: "unknown", Fatal: "fatal"}
_TRANSIENT = {
    grpc.StatusCode.ABORTED,
    grpc.StatusCode.DEADLINE_EXCEEDED,
    grpc.StatusCode.RESOURCE_EXHAUSTED,
    grpc.StatusCode.UNAVAILABLE,
}


class Worker:
    """Serves handlers on a channel from `connect` or from pyzeebe's `create_*_channel`."""

    def __init__(
        self,
        channel: grpc.aio.Channel,
        handlers: Iterable[Handler[Any, Any]],
        settings: Settings,
        secrets: SecretProvider = from_environment,
    ) -> None:
        self._gateway = cast("GatewayAsyncStub", GatewayStub(channel))
        self._handlers, self._settings, self._secrets = list(handlers), settings, Secrets(secrets)
        self._stopping = asyncio.Event()
        if not self._handlers:
            raise ValueError("a worker needs at least one handler")

    def stop(self) -> None:
        """Stop activating jobs. `run` returns when the running ones are reported, or after nine seconds."""
        self._stopping.set()

    async def run(self) -> None:
        """Serve jobs until `stop`. From now on, the root logger's handlers mask resolved secrets."""
        for handler in logging.root.handlers:
            handler.setFormatter(RedactingFormatter(self._secrets, handler.formatter))
        async with asyncio.TaskGroup() as group:
            polls = [group.create_task(self._poll(handler)) for handler in self._handlers]
            await self._stopping.wait()
            _, unfinished = await asyncio.wait(polls, timeout=_DRAIN_SECONDS)
            for poll in unfinished:
                poll.cancel()

    async def _poll(self, handler: Handler[Any, Any]) -> None:
        running: set[asyncio.Task[None]] = set()
        async with asyncio.TaskGroup() as group:
            while not self._stopping.is_set():
                if len(running) >= self._settings.max_jobs:
                    await asyncio.wait(running, return_when=asyncio.FIRST_COMPLETED)
                    continue
                request = pb.ActivateJobsRequest(
                    type=handler.job_type,
                    worker=socket.gethostname(),
                    timeout=round(self._settings.lease * 1000),
                    maxJobsToActivate=self._settings.max_jobs - len(running),
                    fetchVariable=variable_names(handler.input_type),
                    requestTimeout=_POLL_MS,
                )
                lease_ends = time.monotonic() + self._settings.lease
                try:
                    async for response in self._gateway.ActivateJobs(request, timeout=self._settings.lease + 10):
                        for raw in response.jobs:
                            running.add(task := group.create_task(self._handle(handler, raw, lease_ends)))
                            task.add_done_callback(running.discard)
                except grpc.aio.AioRpcError as error:
                    _log.warning("cannot activate %s: %s: %s", handler.job_type, error.code().name, error.details())
                    await asyncio.sleep(1)

    async def _handle(self, handler: Handler[Any, Any], raw: pb.ActivatedJob, lease_ends: float) -> None:
        async def mark(is_sent: bool) -> None:
            variables = json.dumps({SENT: is_sent})
            request = pb.SetVariablesRequest(elementInstanceKey=raw.elementInstanceKey, variables=variables, local=True)
            await self._send(self._gateway.SetVariables, request)

        lease = asyncio.create_task(self._extend_lease(raw.key))
        began, kind = time.monotonic(), "fatal"
        RUNNING.labels(handler.job_type).inc()
        where = f"job {raw.key}"
        try:
            try:
                delivery = Delivery(handler, raw, self._secrets, 4 * self._settings.call_timeout)
            except ArithmeticError, RecursionError, ValueError:
                request = pb.FailJobRequest(
                    jobKey=raw.key, errorMessage="the variables exceed the JSON parser's limits"
                )
                await self._send(self._gateway.FailJob, request)
                return
            where = delivery.describe()
            outcome = await delivery.perform(Lease(mark, lease_ends))
            kind = _KINDS[type(outcome)]
            lease.cancel()
            await self._report_or_fail(raw, delivery, outcome)
        except grpc.aio.AioRpcError as error:
            LOST.labels(handler.job_type).inc()
            _log.warning("%s: cannot report the outcome: %s", where, error.code().name)
        except Exception:
            LOST.labels(handler.job_type).inc()
            _log.exception("%s: cannot report the outcome", where)
        finally:
            lease.cancel()
            RUNNING.labels(handler.job_type).dec()
            DURATION.labels(handler.job_type, kind).observe(time.monotonic() - began)

    async def _extend_lease(self, key: int) -> None:
        request = pb.UpdateJobTimeoutRequest(jobKey=key, timeout=round(self._settings.lease * 1000))
        while True:
            await asyncio.sleep(self._settings.lease / 2)
            with contextlib.suppress(grpc.aio.AioRpcError):  # at worst the job is delivered again, with the same key
                await self._gateway.UpdateJobTimeout(request, timeout=self._settings.lease / 2)

    async def _report_or_fail(self, raw: pb.ActivatedJob, delivery: Delivery[Any, Any], outcome: Outcome[Any]) -> None:
        """Use up a retry if the outcome is unreportable, or else the job would be delivered again for ever."""
        try:
            await self._report(raw, delivery, outcome)
        except (grpc.aio.AioRpcError, UnicodeError) as error:
            if isinstance(error, grpc.aio.AioRpcError) and not _unreportable(error):
                raise
            cause = error.details() if isinstance(error, grpc.aio.AioRpcError) else "it is not valid Unicode"
            message = self._secrets.redact(f"the job's outcome could not be reported: {cause}")[:6000]
            delivery.unresolved |= isinstance(outcome, Done)
            await self._fail(raw, delivery, Fatal(message) if isinstance(outcome, Fatal) else Unknown(message), message)

    async def _report(self, raw: pb.ActivatedJob, delivery: Delivery[Any, Any], outcome: Outcome[Any]) -> None:
        if isinstance(outcome, Done | Rejected):
            try:
                variables = self._json(outcome.output if isinstance(outcome, Done) else dict(outcome.variables))
            except (TypeError, ValueError) as error:
                delivery.unresolved = True
                outcome = Fatal(f"the result cannot be written as a JSON object: {error}")
        if isinstance(outcome, Done):
            return await self._send(
                self._gateway.CompleteJob, pb.CompleteJobRequest(jobKey=raw.key, variables=variables)
            )
        message = self._secrets.redact(outcome.message)
        _log.warning("%s: %s: %s", delivery.describe(), type(outcome).__name__, message)
        if isinstance(outcome, Rejected):
            code = self._secrets.redact(outcome.code)
            error_request = pb.ThrowErrorRequest(
                jobKey=raw.key, errorCode=code, errorMessage=message, variables=variables
            )
            return await self._send(self._gateway.ThrowError, error_request)
        return await self._fail(raw, delivery, outcome, message)

    async def _fail(
        self, raw: pb.ActivatedJob, delivery: Delivery[Any, Any], outcome: NotSent | Unknown | Fatal, message: str
    ) -> None:
        cost = 0 if isinstance(outcome, NotSent) and outcome.busy else 1
        failures = delivery.failures + cost
        marker = json.dumps({MARKER: {"failures": failures, "unresolved": delivery.unresolved}})
        if delivery.unresolved:  # some gateways drop the variables of FailJob
            local = pb.SetVariablesRequest(elementInstanceKey=raw.elementInstanceKey, variables=marker, local=True)
            await self._send(self._gateway.SetVariables, local)
        backoff = self._settings.retry_backoff * min(2 ** min(max(failures - 1, 0), 6), 60) * random.uniform(0.5, 1)
        if isinstance(outcome, NotSent) and outcome.retry_after:
            backoff = outcome.retry_after
        request = pb.FailJobRequest(jobKey=raw.key, errorMessage=message, variables=marker)
        if not isinstance(outcome, Fatal):
            request.retries, request.retryBackOff = max(raw.retries - cost, 0), round(backoff * 1000)
        await self._send(self._gateway.FailJob, request)

    def _json(self, value: object) -> str:
        plain = to_jsonable_python(value, by_alias=True)  # a Decimal becomes a string
        if not isinstance(plain, dict):
            raise TypeError(f"it is a {type(value).__name__}")
        return json.dumps(self._secrets.redact_json(plain), allow_nan=False)

    async def _send(self, method: Callable[..., Awaitable[object]], request: object) -> None:
        """Retry for up to one lease, because a lost report makes the handler run again."""
        clock = asyncio.get_running_loop().time
        deadline, delay = clock() + self._settings.lease, 0.05
        while True:
            try:
                await method(request, timeout=self._settings.lease)
            except grpc.aio.AioRpcError as error:
                if error.code() not in _TRANSIENT or _unreportable(error) or clock() > deadline:
                    raise
                await asyncio.sleep(delay := min(2 * delay, 2))
            else:
                return


def _unreportable(error: grpc.aio.AioRpcError) -> bool:
    """Report whether a command failed for its content. gRPC has one code for backpressure and for a large message."""
    if error.code() == grpc.StatusCode.RESOURCE_EXHAUSTED:
        return any(text in (error.details() or "") for text in ("larger than max", "exceeds maximum size"))
    return error.code() in {grpc.StatusCode.INVALID_ARGUMENT, grpc.StatusCode.INTERNAL}


def run(
    *handlers: Handler[Any, Any], settings: Settings | None = None, secrets: SecretProvider = from_environment
) -> None:
    """Serve the handlers until SIGTERM or SIGINT, configured by environment variables."""

    async def serve() -> None:
        async with connect() as channel:
            worker = Worker(channel, handlers, settings or Settings.from_environment(), secrets)
            for number in (signal.SIGTERM, signal.SIGINT):
                asyncio.get_running_loop().add_signal_handler(number, worker.stop)
            with listening(os.environ.get("LISTEN", ""), handlers):
                print("the connector is ready", flush=True)
                await worker.run()

    if os.environ.get("CONNECTOR_DESCRIBE"):
        for handler in handlers:
            print(json.dumps({"jobType": handler.job_type, "input": handler.input_type.model_json_schema()}))
        return
    logging.basicConfig(format="%(asctime)s %(levelname)s %(message)s")
    asyncio.run(serve())
