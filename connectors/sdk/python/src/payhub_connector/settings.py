"""Settings and the gateway connection, from environment variables."""

import os
from dataclasses import dataclass
from pathlib import Path

import grpc
import pyzeebe


@dataclass(frozen=True)
class Settings:
    """What a connector is started with. Durations are in seconds."""

    target_url: str = ""
    call_timeout: float = 10
    """For one request to the target. `execute` and `resolve` are cancelled after four times as long."""
    lease: float = 30
    retry_backoff: float = 1
    max_jobs: int = 32
    """Concurrent jobs per handler."""

    @classmethod
    def from_environment(cls) -> Settings:
        """Read `TARGET_URL`, `CALL_TIMEOUT_MS`, `LEASE_MS` and `RETRY_BACKOFF_MS`."""
        return cls(
            target_url=os.environ.get("TARGET_URL", ""),
            call_timeout=_seconds("CALL_TIMEOUT_MS", cls.call_timeout),
            lease=_seconds("LEASE_MS", cls.lease),
            retry_backoff=_seconds("RETRY_BACKOFF_MS", cls.retry_backoff),
        )


def _seconds(name: str, default: float) -> float:
    text = os.environ.get(name)
    if not text:
        return default
    if not text.isdecimal() or int(text) == 0:
        raise ValueError(f"{name} is {text!r}, and must be a positive number of milliseconds")
    return int(text) / 1000


def connect() -> grpc.aio.Channel:
    """Open a pyzeebe channel as the `ZEEBE_*` and `PAYHUB_*` variables describe it. Call it in a running event loop."""
    env = {name.removeprefix("ZEEBE_"): value for name, value in os.environ.items() if name.startswith("ZEEBE_")}
    address = env.get("ADDRESS") or "127.0.0.1:26500"
    ca, client_id = env.get("CA_CERTIFICATE_PATH"), env.get("CLIENT_ID")
    token, cert, key = (os.environ.get(name) for name in ("PAYHUB_TOKEN", "PAYHUB_CERT", "PAYHUB_KEY"))
    if bool(cert) != bool(key):
        raise ValueError("PAYHUB_CERT and PAYHUB_KEY must be set together")
    if not any((ca, client_id, token, cert)) and env.get("INSECURE_CONNECTION") != "false":
        return pyzeebe.create_insecure_channel(address)
    tls = grpc.ssl_channel_credentials(_read(ca), _read(key), _read(cert))
    if token:
        tls = grpc.composite_channel_credentials(tls, grpc.access_token_call_credentials(token))
    if token or not client_id:
        return pyzeebe.create_secure_channel(address, channel_credentials=tls)
    if not env.get("CLIENT_SECRET") or not env.get("AUTHORIZATION_SERVER_URL"):
        raise ValueError("ZEEBE_CLIENT_ID needs ZEEBE_CLIENT_SECRET and ZEEBE_AUTHORIZATION_SERVER_URL")
    # OAuth lets a provider grant other scopes than were requested. oauthlib fails on that, and has only this switch.
    os.environ.setdefault("OAUTHLIB_RELAX_TOKEN_SCOPE", "1")
    return pyzeebe.create_oauth2_client_credentials_channel(
        grpc_address=address,
        client_id=client_id,
        client_secret=env["CLIENT_SECRET"],
        authorization_server=env["AUTHORIZATION_SERVER_URL"],
        audience=env.get("TOKEN_AUDIENCE"),
        scope=env.get("TOKEN_SCOPE"),
        channel_credentials=tls,
    )


def _read(file: str | None) -> bytes | None:
    return Path(file).read_bytes() if file else None
