"""The events of webhooks and of the feed."""

from collections.abc import Mapping
from typing import Any

from standardwebhooks import Webhook

from .api_types import Event


def verify_webhook(secret: str, body: bytes, headers: Mapping[str, str]) -> Event:
    """Returns the event of a delivery, or raises WebhookVerificationError. `body` must be the bytes as they came."""
    return event_of(Webhook(secret).verify(body, dict(headers)))


def event_of(fields: dict[str, Any]) -> Event:
    """Moves an event's data to `payment` or `batch`. An event of a later hub may have neither."""
    subject = fields["type"].partition(".")[0]
    return Event.model_validate({subject: fields.get("data"), **fields})
