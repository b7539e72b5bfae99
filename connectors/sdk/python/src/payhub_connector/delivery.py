"""One delivery of a job, from its raw variables to an outcome."""

import asyncio
import hashlib
import json
import re
from collections.abc import Awaitable, Callable, Iterable, Mapping
from decimal import Decimal
from typing import Any

from pydantic import AliasChoices, AliasPath, BaseModel, ValidationError
from pyzeebe.proto.gateway_pb2 import ActivatedJob

from .handler import Handler, Job
from .once import SENT, Lease, send_once
from .outcomes import Done, Fatal, NotSent, Outcome, Rejected, Unknown
from .secrets import AmbiguousReferenceError, MissingSecretError, Secrets, SecretStoreError

MARKER = "payhubAttempt"
_TRACEPARENT = re.compile(r"00-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2}")
_LOGGABLE_ID = re.compile(r"[\w.:-]{1,128}", re.ASCII)
_OWN_VARIABLES = [MARKER, SENT, "loopCounter", "tenantId", "traceparent", "tracestate", "transactionId", "payment"]
# Pydantic's messages for these errors can quote the value.
_QUOTING = {"assertion_error", "union_tag_invalid", "uuid_parsing", "value_error"}


class _InvalidInputError(Exception):
    def __init__(self, problems: Iterable[tuple[str, str]]) -> None:
        self.problems = [{"path": path, "reason": reason} for path, reason in problems]
        super().__init__("; ".join(f"{p['path']}: {p['reason']}" for p in self.problems))


def variable_names(model: type[BaseModel]) -> list[str]:
    """Return the variables to fetch for a model. An empty list fetches all."""
    names = _declared_names(model)
    return [] if names is None else [*names, *_OWN_VARIABLES]


def _declared_names(model: type[BaseModel]) -> list[str] | None:
    """Return the variables that a model reads, or None if it may read any."""
    aliases = [(name, field.validation_alias) for name, field in model.model_fields.items()]
    if model.model_config.get("extra") == "allow" or any(isinstance(a, AliasPath | AliasChoices) for _, a in aliases):
        return None
    return [alias if isinstance(alias, str) else name for name, alias in aliases]


class Delivery[In: BaseModel, Out: BaseModel]:
    """Applies the connector protocol's rules to a handler."""

    def __init__(self, handler: Handler[In, Out], raw: ActivatedJob, secrets: Secrets, timeout: float) -> None:
        self._handler, self._raw, self._secrets, self._timeout = handler, raw, secrets, timeout
        self._variables: dict[str, Any] = json.loads(raw.variables or "{}", parse_float=Decimal)
        marker = self._variables.get(MARKER)
        marker = marker if isinstance(marker, dict) else {}
        self.failures: int = max(marker["failures"], 0) if isinstance(marker.get("failures"), int) else 0
        # Never reset: a request that the target has no trace of may still be in flight.
        self.unresolved = marker.get("unresolved") is True

    def describe(self) -> str:
        """Name the job in a log line, with its payment and trace. A hook has the payment's id in `payment`."""
        raw, payment, parent = self._raw, self._variables.get("payment"), self._variables.get("traceparent")
        payment_id = self._variables.get("transactionId")
        if payment_id is None and isinstance(payment, dict):
            payment_id = payment.get("transactionId")
        text = f"job {raw.key} of instance {raw.processInstanceKey} at {raw.elementId}"
        if isinstance(payment_id, str) and _LOGGABLE_ID.fullmatch(payment_id):
            text += f" transactionId={payment_id}"
        if isinstance(parent, str) and _TRACEPARENT.fullmatch(parent):
            text += f" traceId={parent[3:35]}"
        return text

    async def perform(self, lease: Lease) -> Outcome[Out]:
        """Return the outcome to report."""
        was_sent = self._handler.at_most_once and self._variables.get(SENT) not in (None, False)
        try:
            job = await self._read()
        except _InvalidInputError as error:
            if self.unresolved or was_sent:
                return Fatal(f"an earlier request may have been executed, and the input is now invalid: {error}")
            return Rejected("InvalidInput", str(error), {"invalidInput": error.problems})
        except SecretStoreError as error:
            return NotSent(str(error), busy=True)
        except MissingSecretError as error:
            return Fatal(str(error))
        except Exception as error:
            return Fatal(f"the job cannot be read: {error!r}")
        if self._handler.at_most_once:
            return await send_once(was_sent, lease, lambda: self._call(self._handler.execute, job, Unknown))
        if self._handler.resolve is not None:
            return await self._perform_effect(job, self._handler.resolve)
        outcome = await self._call(self._handler.execute, job, NotSent)
        if isinstance(outcome, Unknown):
            return Fatal(f"the outcome is unknown, and the handler has no resolver: {outcome.message}")
        return outcome

    async def _perform_effect(
        self, job: Job[In], resolve: Callable[[Job[In]], Awaitable[Outcome[Out]]]
    ) -> Outcome[Out]:
        if self.unresolved and not _no_trace(found := await self._call(resolve, job, Unknown)):
            return found
        sent = await self._call(self._handler.execute, job, Unknown)
        if not isinstance(sent, Unknown | Rejected):
            return sent
        # A killed worker leaves no marker, so any rejection may be the response to a repeat of an executed request.
        self.unresolved = True
        found = await self._call(resolve, job, Unknown)
        return sent if _no_trace(found) else found

    async def _call(
        self, function: Callable[[Job[In]], Awaitable[Outcome[Out]]], job: Job[In], on_error: type[NotSent | Unknown]
    ) -> Outcome[Out]:
        try:
            async with asyncio.timeout(self._timeout):
                outcome: object = await function(job)
        except Exception as error:
            return on_error(f"{type(error).__name__}: {error}")
        if isinstance(outcome, Done | Rejected | NotSent | Unknown | Fatal):
            return outcome
        return on_error("the handler returned no outcome")

    async def _read(self) -> Job[In]:
        headers: dict[str, str] = json.loads(self._raw.customHeaders or "{}") or {}
        authored: dict[str, list[str]] = json.loads(headers.pop("secretInputs", "{}"))
        headers = {name: await self._secrets.resolve(value) for name, value in headers.items()}
        for path in self._handler.secret_inputs:
            await self._resolve_input(path, authored.get(path, []))
        try:
            value = self._handler.input_type.model_validate(self._input())
        except ValidationError as error:
            raise _InvalidInputError(
                (_pointer(e["loc"]), "is invalid" if e["type"] in _QUOTING else e["msg"]) for e in error.errors()
            ) from None
        key = f"{self._raw.processInstanceKey}-{self._raw.elementInstanceKey}"
        if type(loop := self._variables.get("loopCounter")) is int and loop > 0:
            key += f"-{loop}"
        tenant = self._variables.get("tenantId")
        return Job(
            input=value,
            headers=headers,
            idempotency_key=(self._handler.key(value) if self._handler.key else "") or key,
            tenant=tenant if isinstance(tenant, str) else "",
            trace_headers=_trace_headers([self._variables, headers], self._raw.processInstanceKey),
            process_instance_key=self._raw.processInstanceKey,
            attempt=self.failures + 1,
        )

    def _input(self) -> dict[str, Any]:
        """Leave out what only the SDK has fetched, which a model that forbids extra fields would reject."""
        model = self._handler.input_type
        declared = _declared_names(model)
        if declared is None or model.model_config.get("extra") != "forbid":
            return self._variables
        unread = set(_OWN_VARIABLES) - set(declared)
        return {name: value for name, value in self._variables.items() if name not in unread}

    async def _resolve_input(self, path: str, templates: list[str]) -> None:
        *parents, name = path.split("/")[1:]
        holder: object = self._variables
        for parent in parents:
            holder = holder.get(parent) if isinstance(holder, dict) else None
        if isinstance(holder, dict) and isinstance(holder.get(name), str):
            try:
                holder[name] = await self._secrets.resolve_authored(holder[name], templates)
            except AmbiguousReferenceError:
                raise _InvalidInputError([(path, "has data that repeats the model's secret reference")]) from None


def _no_trace(found: object) -> bool:
    """A query that was held back says nothing about the request."""
    return isinstance(found, NotSent) and not found.busy


def _pointer(location: Iterable[object]) -> str:
    return "".join("/" + str(step).replace("~", "~0").replace("/", "~1") for step in location)


def _trace_headers(sources: Iterable[Mapping[str, object]], instance: int) -> dict[str, str]:
    for source in sources:
        parent, state = source.get("traceparent"), source.get("tracestate")
        if isinstance(parent, str) and _TRACEPARENT.fullmatch(parent):
            valid = isinstance(state, str) and re.fullmatch(r"[!-~]([ -~]{0,510}[!-~])?", state)
            return {"traceparent": parent} | ({"tracestate": str(state)} if valid else {})
    digest = hashlib.sha256(f"payhub process instance {instance}".encode()).hexdigest()
    return {"traceparent": f"00-{digest[:32]}-{digest[32:48]}-00"}
