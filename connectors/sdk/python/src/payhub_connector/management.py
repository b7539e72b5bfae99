"""Serves /health and /metrics, with the names of the Go SDK."""

import asyncio
import json
import logging
import threading
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

from prometheus_client import CONTENT_TYPE_LATEST, Counter, Gauge, Histogram, generate_latest

from .handler import Handler

RUNNING = Gauge("payhub_connector_jobs_running", "Jobs whose handler runs now.", ["type"])
DURATION = Histogram(
    "payhub_connector_job_duration_seconds", "From a job's receipt to its report.", ["type", "outcome"]
)
LOST = Counter("payhub_connector_reports_lost_total", "Job results that the engine did not accept.", ["type"])

_HEALTH_SECONDS = 5


async def _check(handler: Handler[Any, Any]) -> dict[str, str]:
    try:
        if handler.health:
            await asyncio.wait_for(handler.health(), _HEALTH_SECONDS)
    except Exception as error:  # Its message may have a secret.
        return {"name": handler.job_type, "status": "DOWN", "error": type(error).__name__}
    return {"name": handler.job_type, "status": "UP"}


async def _health(handlers: Sequence[Handler[Any, Any]]) -> tuple[int, bytes]:
    checks = await asyncio.gather(*(_check(handler) for handler in handlers if handler.health))
    is_up = all(check["status"] == "UP" for check in checks)
    return 200 if is_up else 503, json.dumps({"status": "UP" if is_up else "DOWN", "checks": checks}).encode()


@contextmanager
def listening(address: str, handlers: Sequence[Handler[Any, Any]]) -> Iterator[None]:
    """Serve on HOST:PORT, unless the address is empty. Call it in a running event loop."""
    if not address:
        yield
        return
    loop = asyncio.get_running_loop()

    class Routes(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            status, body, media_type = 404, b"{}", "application/json"
            if self.path == "/health":
                status, body = asyncio.run_coroutine_threadsafe(_health(handlers), loop).result()
            elif self.path == "/metrics":
                status, body, media_type = 200, generate_latest(), CONTENT_TYPE_LATEST
            self.send_response(status)
            self.send_header("Content-Type", media_type)
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, format: str, *args: object) -> None:
            logging.getLogger("payhub_connector").debug(format, *args)

    host, _, port = address.rpartition(":")
    with ThreadingHTTPServer((host, int(port)), Routes) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield
        finally:
            server.shutdown()
