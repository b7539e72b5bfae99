"""Resolves secret references, and keeps their values out of logs and reports."""

import asyncio
import base64
import json
import logging
import os
import re
from collections.abc import Awaitable, Callable, Iterable
from itertools import pairwise
from pathlib import Path
from urllib.parse import quote, quote_plus

type SecretProvider = Callable[[str], Awaitable[str | None]]
"""Returns a secret by name, or None if there is none. It raises if the store is unreachable."""

_NAME = r"([A-Za-z0-9_][A-Za-z0-9_.-]*)"
_BRACED = re.compile(r"\{\{\s*secrets\." + _NAME + r"\s*\}\}")
_BARE = re.compile(r"secrets\." + _NAME)
_MIN_LENGTH = 4  # masking anything shorter would garble ordinary text


class MissingSecretError(Exception):
    """The provider has no such secret."""


class SecretStoreError(Exception):
    """The provider is unreachable."""


class AmbiguousReferenceError(Exception):
    """Data repeats the author's reference, so the two cannot be told apart."""


async def from_environment(name: str) -> str | None:
    """Read `SECRET_<name>`, or else the file `<name>` in `SECRETS_DIR`."""
    value, folder = os.environ.get("SECRET_" + name), os.environ.get("SECRETS_DIR")
    if value is not None or not folder:
        return value
    try:
        return (await asyncio.to_thread(Path(folder, name).read_text, "utf-8")).rstrip("\r\n")
    except FileNotFoundError:
        return None


class Secrets:
    """Remembers every value that it resolves, in order to redact it."""

    def __init__(self, provider: SecretProvider) -> None:
        self._provider = provider
        self._forms: list[str] = []

    async def resolve(self, text: str) -> str:
        """Replace all references in a string that the model's author wrote."""
        if bare := _BARE.fullmatch(text):
            return await self._value(bare[1])
        return await self._resolve_braced(text)

    async def resolve_authored(self, value: str, templates: Iterable[str]) -> str:
        """Replace only the references in the literal parts of the first template that matches."""
        for template in templates:
            parts = template.split("{{*}}")
            if len(parts) == 1 and value == template:
                return await self.resolve(value)
            resolved, end = "", 0
            for part, (first, last) in zip(parts, _locate(parts, value), strict=False):
                if not _BRACED.search(part):
                    continue
                if first != last:
                    raise AmbiguousReferenceError
                resolved += value[end:first] + await self._resolve_braced(part)
                end = first + len(part)
            if end:
                return resolved + value[end:]
        return value

    def redact(self, text: str) -> str:
        """Mask the resolved secrets, also in their JSON, URL and base64 forms."""
        for form in self._forms:
            text = text.replace(form, "****")
        return text

    def redact_json(self, value: object) -> object:
        """Mask the resolved secrets in every string of a JSON value."""
        if isinstance(value, dict):
            return {self.redact(name): self.redact_json(item) for name, item in value.items()}
        if isinstance(value, list):
            return [self.redact_json(item) for item in value]
        return self.redact(value) if isinstance(value, str) else value

    async def _resolve_braced(self, text: str) -> str:
        values = {name: await self._value(name) for name in _BRACED.findall(text)}
        return _BRACED.sub(lambda match: values[match[1]], text)

    async def _value(self, name: str) -> str:
        try:
            value = await self._provider(name)
        except Exception as error:
            raise SecretStoreError(f"secret {name} cannot be read: {type(error).__name__}") from error
        if value is None:
            raise MissingSecretError(f"secret {name} is not set")
        if len(value) >= _MIN_LENGTH and value not in self._forms:
            forms = {value, json.dumps(value)[1:-1], repr(value)[1:-1], quote(value, safe=""), quote_plus(value)}
            forms |= {encode(value.encode()).decode() for encode in (base64.b64encode, base64.urlsafe_b64encode)}
            self._forms = sorted(forms.union(self._forms), key=len, reverse=True)  # one form may contain another
        return value


def _locate(parts: list[str], value: str) -> list[tuple[int, int]]:
    """Return the earliest and latest offset of each literal part, or nothing if the value does not match."""
    tail = len(value) - len(parts[-1])
    if len(parts) == 1 or not value.startswith(parts[0]) or not value.endswith(parts[-1]) or tail < len(parts[0]):
        return []
    first, last = [0], [tail]
    for before, part in pairwise(parts[:-1]):
        first.append(value.find(part, first[-1] + len(before), tail))
        if first[-1] < 0:
            return []
    for part in reversed(parts[1:-1]):
        last.insert(0, value.rfind(part, 0, last[0]))
    return list(zip([*first, tail], [0, *last], strict=True))


class RedactingFormatter(logging.Formatter):
    """Masks secrets in the output of another formatter, tracebacks included."""

    def __init__(self, secrets: Secrets, inner: logging.Formatter | None) -> None:
        super().__init__()
        self._secrets, self._inner = secrets, inner or logging.Formatter()

    def format(self, record: logging.LogRecord) -> str:
        """Return the redacted line."""
        return self._secrets.redact(self._inner.format(record))
