"""The driver of the Python client. client_cases_test.go describes what it prints."""

import io
import json
import os
import sys
from collections.abc import Callable
from typing import Any

import httpx

import payhub_client as payhub

shared = payhub.Client(os.environ["HUB_URL"], os.environ["API_KEY"], max_attempts=3)


def _payments(*payments: payhub.Payment) -> list[str]:
    return [f"{p.id} {p.kind} {p.state} {p.amount}" for p in payments]


def _event(event: payhub.Event) -> str:
    subject = event.payment or event.batch
    return f"{event.type} {subject.id if subject else '-'}"


def _run(command: dict[str, Any]) -> list[str]:
    name, key, body, query = command["id"], command["key"], command["body"], command.get("query", {})
    hub = shared
    if s := command.get("settings"):
        hub = payhub.Client(s["url"], s["key"], max_attempts=2, timeout=s["timeoutMs"] / 1000)
    calls: dict[str, Callable[[], list[str]]] = {
        "create": lambda: _payments(hub.create_payment(key, payhub.PaymentRequest.model_validate(body))),
        "upload": lambda: [hub.upload_batch(key, io.BytesIO(body.encode())).id],
        "result": lambda: [hub.batch_result(name).read().decode()],
        "confirm": lambda: _payments(hub.confirm(name, payhub.ConfirmRequest.model_validate(body))),
        "cancel": lambda: _payments(hub.cancel(name)),
        "refund": lambda: _payments(hub.refund(name, key, payhub.RefundRequest.model_validate(body))),
        "wait": lambda: _payments(hub.wait(name, command["seconds"])),
        "payments": lambda: _payments(*hub.payments(**query)),
        "balance": lambda: [f"{b.account} {b.currency}" for b in [hub.balance("ACCOUNT_ID", name)]],
        "statement": lambda: [f"{e.payment} {e.side} {e.amount}" for e in hub.statement("ACCOUNT_ID", name, **query)],
        "events": lambda: [t for page in hub.events(**query) for t in [*map(_event, page.items), f"next {page.next}"]],
        "verify": lambda: [_event(payhub.verify_webhook(key, body.encode(), query))],
    }
    return calls[command["call"]]()


for line in sys.stdin:
    result: dict[str, object]
    try:
        result = {"values": _run(json.loads(line))}
    except payhub.ApiError as error:
        result = {"error": " ".join(["api", str(error.status), error.code, *(e.field for e in error.errors)])}
    except payhub.UnknownOutcomeError as error:
        result = {"error": f"unknown {error.idempotency_key}"}
    except payhub.WaitTimeoutError:
        result = {"error": "timeout"}
    except payhub.WebhookVerificationError:
        result = {"error": "signature"}
    except (ValueError, httpx.RequestError) as error:
        result = {"error": f"other {error}"}
    print(json.dumps(result), flush=True)
