"""Shows the SDK's behaviour to behaviour_test.go: it posts each job to the test, which responds with the outcome."""

import logging
from decimal import Decimal
from functools import partial

import httpx
import payhub_connector as sdk
from pydantic import BaseModel, Field

settings = sdk.Settings.from_environment()
test = httpx.AsyncClient(base_url=settings.target_url, timeout=None)  # noqa: S113 (the test holds requests)
callbacks = sdk.Callbacks(rail="acme", base_url="https://connector.example/acme/", key=b"k" * 32, hub=test)


class _Input(BaseModel):
    amount: Decimal
    token: str | None = None
    note: str | None = None
    count: int | None = None
    urgent: bool | None = None
    reference: str | None = Field(None, alias="businessKey", max_length=8)


class _Output(BaseModel):
    amount: Decimal
    echo: str


class _Request(BaseModel):
    path: str
    body: str


class _Response(BaseModel):
    url: str
    status: int


async def _call(step: str, job: sdk.Job[_Input]) -> sdk.Outcome[_Output]:
    echo = job.headers.get("authorization", "none")
    logging.warning("sending %s", echo)
    seen = {
        "instance": str(job.process_instance_key),
        "key": job.idempotency_key,
        "token": job.input.token,
        "note": job.input.note,
        "authorization": echo,
        "tenant": job.tenant,
        "attempt": job.attempt,
        **job.trace_headers,
    }
    outcomes: dict[str, sdk.Outcome[_Output]] = {
        "done": sdk.Done(_Output(amount=job.input.amount, echo=echo)),
        "rejected": sdk.Rejected("Refused", echo, {"echo": echo}),
        "notSent": sdk.NotSent(echo),
        "busy": sdk.NotSent(echo, busy=True, retry_after=0.01),
        "unknown": sdk.Unknown(echo),
        "fatal": sdk.Fatal(echo),
    }
    name = (await test.post("/" + step, json=seen)).text
    if name not in outcomes:
        raise RuntimeError(echo)
    return outcomes[name]


async def _send(job: sdk.Job[_Input]) -> sdk.Outcome[_Output]:
    (await test.post("/sms")).raise_for_status()
    return sdk.Done(_Output(amount=job.input.amount, echo=""))


async def _health() -> None:
    raise RuntimeError("canary")


async def _read(_subject: sdk.Subject, body: bytes) -> sdk.Callback:
    if body == b"forged":
        raise sdk.InvalidCallbackError
    return sdk.Callback({"status": body.decode()}, sdk.Payment(succeeded=True, collected=True))


async def _callback(job: sdk.Job[_Request]) -> sdk.Outcome[_Response]:
    status = await callbacks.handle("POST", job.input.path, job.input.body.encode(), _read)
    return sdk.Done(_Response(url=callbacks.url(sdk.Subject("greenbank", "paid", "ü 1/2+3")), status=status))


sdk.run(
    sdk.Handler(
        "effect",
        _Input,
        execute=partial(_call, "execute"),
        resolve=partial(_call, "resolve"),
        key=lambda value: value.reference or "",
        secret_inputs=["/token"],
    ),
    sdk.Handler("read", _Input, execute=partial(_call, "execute"), resolve=None, health=_health),
    sdk.Handler("once", _Input, execute=partial(_call, "execute"), resolve=None, at_most_once=True),
    sdk.Handler("sms", _Input, execute=_send, resolve=None, at_most_once=True),
    sdk.Handler("callback", _Request, execute=_callback, resolve=None),
)
