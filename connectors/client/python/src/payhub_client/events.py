"""The events of webhooks and of the feed."""

from collections.abc import Mapping, Sequence

from standardwebhooks import Webhook

from .api_types import Event


def verify_webhook(secret: str, body: bytes, headers: Mapping[str, str]) -> Event:
    """Returns the event of a delivery, or raises WebhookVerificationError. `body` must be the bytes as they came."""
    event = Webhook(secret).verify(body, dict(headers))
    move_data(event, [])
    return Event.model_validate(event)


def move_data(value: object, path: Sequence[str]) -> None:
    """Moves the data of the events at a path to `payment` or `batch`. An event of a later hub may have neither."""
    if isinstance(value, list):
        for item in value:
            move_data(item, path)
    elif isinstance(value, dict) and path:
        move_data(value.get(path[0]), path[1:])
    elif isinstance(value, dict):
        value.setdefault(value["type"].partition(".")[0], value.get("data"))
