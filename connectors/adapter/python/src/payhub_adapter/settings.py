"""The server's settings, which come from the environment."""

import ipaddress
import os
from dataclasses import dataclass


def variables(*names: str) -> list[str]:
    """Returns the values of variables that go together, or an empty list if none is set."""
    missing = [name for name in names if not os.environ.get(name)]
    if len(missing) == len(names):
        return []
    if missing:
        raise ValueError(f"{missing[0]} is not set, and {', '.join(names)} go together")
    return [os.environ[name] for name in names]


def address(name: str) -> tuple[str, int] | None:
    """Returns the host and port in a variable."""
    text = os.environ.get(name)
    if not text:
        return None
    host, _, port = text.rpartition(":")
    if not host or not port.isdecimal():
        raise ValueError(f"{name} must be an address such as 127.0.0.1:9200")
    return host.strip("[]"), int(port)


def _count(name: str, default: int) -> int:
    text = os.environ.get(name) or str(default)
    if not text.isdecimal() or int(text) == 0:
        raise ValueError(f"{name} must be a whole number above 0")
    return int(text)


def _is_loopback(host: str) -> bool:
    try:
        return ipaddress.ip_address(host).is_loopback
    except ValueError:
        return host == "localhost"


@dataclass(frozen=True)
class Settings:
    """Where the contract is served, how the hub is authenticated, and what bounds a request."""

    listen: tuple[str, int]
    tls: list[str]
    client_ca: str | None
    oauth: list[str]
    max_requests: int
    timeout_seconds: int


def read_settings(default_port: int) -> Settings:
    """Reads the settings, and rejects those with which anyone on the network could move money."""
    settings = Settings(
        listen=address("LISTEN") or ("127.0.0.1", default_port),
        tls=variables("TLS_CERT", "TLS_KEY"),
        client_ca=os.environ.get("TLS_CLIENT_CA") or None,
        oauth=variables("OAUTH_JWKS_URL", "OAUTH_ISSUER", "OAUTH_AUDIENCE"),
        max_requests=_count("MAX_REQUESTS", 256),
        timeout_seconds=_count("TIMEOUT_SECONDS", 120),
    )
    if settings.client_ca and not settings.tls:
        raise ValueError("TLS_CLIENT_CA needs TLS_CERT and TLS_KEY")
    authenticates = settings.client_ca or settings.oauth
    if not authenticates and not _is_loopback(settings.listen[0]):
        raise ValueError("LISTEN is not a loopback address, so set TLS_CLIENT_CA or OAUTH_JWKS_URL")
    return settings
