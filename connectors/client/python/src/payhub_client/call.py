"""A call of a route, and the ways to read its response."""

import io
import json
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import IO, Any, Self
from urllib.parse import quote

from .events import move_data
from .message import Message


@dataclass(frozen=True)
class Call:
    """Has a `body` for JSON, a `file`, or neither. `events` has the paths to the events in the response."""

    method: str
    path: str
    key: str | None = None
    query: Mapping[str, str] = field(default_factory=dict)
    body: Mapping[str, object] | None = None
    file: bytes | None = None
    events: Sequence[str] = ()

    def after(self, page: Mapping[str, Any]) -> Self | None:
        """Returns the call for the following page. Only a feed has `hasMore`, and then always a `next`."""
        if not page.get("hasMore", page.get("next")):
            return None
        return replace(self, query={**self.query, "after": page["next"]})


type Parser[T] = Callable[[Call, bytes], T]


def path_of(*segments: str) -> str:
    """Returns a path below /v1."""
    return "/v1/" + "/".join(quote(segment, safe="") for segment in segments)


def fields(call: Call, content: bytes) -> dict[str, Any]:
    """Reads a JSON object."""
    value = json.loads(content)
    if not isinstance(value, dict):
        raise ValueError("the response is no JSON object")
    for path in call.events:
        move_data(value, path.split(".") if path else [])
    return value


def message[M: Message](model: type[M]) -> Parser[M]:
    """Returns the parser of a type."""

    def parse(call: Call, content: bytes) -> M:
        return model.model_validate(fields(call, content)) if call.events else model.model_validate_json(content)

    return parse


def download(_call: Call, content: bytes) -> IO[bytes]:
    """Has the whole file, so that a broken download is repeated and never looks like a shorter file."""
    return io.BytesIO(content)


def nothing(_call: Call, _content: bytes) -> None:
    """Ignores the response."""
