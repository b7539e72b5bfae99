"""Serves the rail contract (openapi.yaml) with the functions of adapter.py."""

import hmac
import json
import logging
import os
import urllib.request
from collections.abc import Callable
from datetime import datetime, timezone
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qs, unquote, urlsplit

import adapter

OPERATIONS = "/operations/"
SUBMISSIONS = "/submissions/"

# This is not a rejection, because an earlier copy may have been executed.
TOO_LATE = {"state": "notSent", "reason": "the deadline has passed"}


def has_passed(deadline: str) -> bool:
    return datetime.now(timezone.utc) >= datetime.fromisoformat(deadline.replace("Z", "+00:00"))


class Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        url = urlsplit(self.path)
        if url.path == "/capabilities":
            self.serve(lambda: adapter.CAPABILITIES)
        elif url.path == "/balance":
            self.serve(adapter.balance)
        elif url.path == "/parties":
            party = parse_qs(url.query)
            self.serve(lambda: adapter.find_party(party["type"][0], party["id"][0]))
        elif url.path.startswith(OPERATIONS):
            self.serve(lambda: adapter.query(self.reference(), self.headers["Payhub-Operation-Kind"]))
        elif url.path.startswith(SUBMISSIONS):
            self.serve(lambda: adapter.query_submission(self.reference()))
        else:
            self.respond(404, {"error": "there is no such route"})

    def do_PUT(self) -> None:
        if self.path.startswith(OPERATIONS):
            self.serve(self.send_operation)
        elif self.path.startswith(SUBMISSIONS):
            self.serve(self.send_submission)
        else:
            self.respond(404, {"error": "there is no such route"})

    def do_POST(self) -> None:
        secret = os.environ.get("PROVIDER_SECRET")
        if secret and hmac.compare_digest(self.path.encode(), f"/provider/payments/{secret}".encode()):
            self.serve(self.report_incoming)
        elif self.path.startswith(OPERATIONS) and urlsplit(self.path).path.endswith("/cancel"):
            self.serve(lambda: adapter.cancel(self.reference()))
        else:
            self.respond(404, {"error": "there is no such route"})

    def report_incoming(self) -> adapter.Json:
        """Acknowledges a payment only once payhub has stored it, so that the provider repeats it otherwise."""
        headers = {"Authorization": f"Bearer {os.environ['PAYHUB_INCOMING_KEY']}", "Content-Type": "application/json"}
        report = urllib.request.Request(os.environ["PAYHUB_INCOMING_URL"], json.dumps(adapter.incoming(self.body())).encode(), headers)
        urllib.request.urlopen(report, timeout=10).close()  # it raises for an error status
        return {}

    def body(self) -> adapter.Json:
        return json.loads(self.rfile.read(int(self.headers["Content-Length"])), parse_float=str)

    def send_operation(self) -> adapter.Json:
        operation = self.body()
        return TOO_LATE if has_passed(operation["deadline"]) else adapter.send(self.reference(), operation)

    def send_submission(self) -> adapter.Json:
        submission, deadline = self.body(), self.headers["Payhub-Deadline"]
        return TOO_LATE if deadline and has_passed(deadline) else adapter.submit(self.reference(), submission)

    def reference(self) -> str:
        """Returns the reference of an operation, or the id of a submission."""
        return unquote(urlsplit(self.path).path.split("/")[2])

    def serve(self, call: Callable[[], adapter.Json]) -> None:
        try:
            result = call()
        except Exception as error:  # payhub treats any status but 200 as an unknown outcome
            logging.warning("the outcome of a %s is unknown: %r", self.command, error)
            # A LookupError names the provider's unlisted code. Callers read the reason, and other errors may name an address.
            self.respond(502, {"reason": str(error) if isinstance(error, LookupError) else "the outcome is unknown"})
        else:
            self.respond(200, result)

    def respond(self, status: int, body: adapter.Json) -> None:
        content = json.dumps(body).encode()
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)

    def log_message(self, format: str, *args: object) -> None:
        """Logs no request lines, because a lookup has a phone number in its query."""


class Server(ThreadingHTTPServer):
    request_queue_size = 128  # a batch sends many operations at once


if __name__ == "__main__":
    logging.basicConfig(level=logging.INFO)
    host, _, port = os.environ.get("LISTEN", "127.0.0.1:9200").rpartition(":")
    server = Server((host, int(port)), Handler)
    logging.info("listening on %s:%d", host, server.server_port)
    server.serve_forever()
