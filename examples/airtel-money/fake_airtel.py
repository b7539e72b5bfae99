"""A fake Airtel for the conformance kit. It was written from public documents, and proves nothing about the real service.

The end of a phone number selects the outcome: 0002 is refused, 0003 is processed for a second, 0004 is executed without a response,
and 0005 times out at Airtel.
"""

import json
import os
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any
from urllib.parse import urlsplit

Json = dict[str, Any]

# The phone number, the amount and the time of each transaction, by its id.
transactions: dict[str, tuple[str, str, float]] = {}


def report(key: str, is_payout: bool) -> Json:
    prefix = "DP009000010" if is_payout else "DP008000010"
    if key not in transactions:
        return {"status": {"response_code": prefix + ("15" if is_payout else "25"), "success": False}}
    phone, amount, began = transactions[key]
    if phone.endswith("0005"):
        return {"status": {"response_code": prefix + ("14" if is_payout else "24"), "success": False}}
    status, code = "TS", "01"
    if phone.endswith("0002"):
        status, code = "TF", "03"
    if phone.endswith("0003") and time.monotonic() < began + 1:
        status, code = "TIP", "06"
    transaction = {"id": key, "status": status, "amount": amount, "airtel_money_id": "MP" + key[:10].upper()}
    return {"data": {"transaction": transaction}, "status": {"response_code": prefix + code, "success": True}}


class Handler(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])), parse_float=str)
        if self.path == "/auth/oauth2/token":
            return self.respond({"access_token": "fake", "expires_in": "180"})
        is_payout, key = "payee" in body, body["transaction"]["id"]
        phone = body["payee" if is_payout else "subscriber"]["msisdn"]
        if key in transactions:
            return self.respond({"status": {"response_code": "DP00900001011", "success": False}})
        transactions[key] = (phone, str(body["transaction"]["amount"]), time.monotonic())
        if not phone.endswith("0004"):
            self.respond(report(key, is_payout))

    def do_GET(self) -> None:
        folder, _, last = urlsplit(self.path).path.rpartition("/")
        if folder.endswith("/users"):
            return self.respond({"data": {"balance": "250,000.00", "first_name": "Chanda", "last_name": "Mwila"}})
        self.respond(report(last, folder.endswith("/disbursements")))

    def respond(self, body: Json) -> None:
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())

    def log_message(self, format: str, *args: object) -> None:
        """Logs no request lines."""


if __name__ == "__main__":
    host, _, port = os.environ.get("LISTEN", "127.0.0.1:9300").rpartition(":")
    server = ThreadingHTTPServer((host, int(port)), Handler)
    print(f"listening on {host}:{server.server_port}", flush=True)
    server.serve_forever()
