"""A connector without the Go SDK: docs/reference/connector-protocol.md in one file, with a published Zeebe client. It pays at the
target of the contract kit. Section numbers are those of that page."""

import asyncio
import base64
import json
import os
import random
import re
import signal
import time
import urllib.error
import urllib.parse
import urllib.request

from pyzeebe import create_insecure_channel
from pyzeebe.errors import ZeebeBackPressureError, ZeebeGatewayUnavailableError
from pyzeebe.grpc_internals.zeebe_adapter import ZeebeAdapter

JOB_TYPE = "bank.pay"
LEASE = int(os.environ.get("LEASE_MS", 30000))
CALL_TIMEOUT = int(os.environ.get("CALL_TIMEOUT_MS", 10000)) / 1000
BACKOFF = int(os.environ.get("RETRY_BACKOFF_MS", 1000))
TARGET = os.environ.get("TARGET_URL", "")
MARKER = "payhubAttempt"


# §5 Outcomes: what became of a job.
def outcome(kind, message="", code="", variables=None):
    return {"kind": kind, "message": message, "code": code, "variables": variables or {}}


# §7 Secrets: references become values, and values never leave.
SECRETS = set()


def resolve_secrets(text):
    def value(match):
        found = os.environ.get("SECRET_" + match.group(1))
        if not found:
            raise LookupError("there is no secret " + match.group(1))
        SECRETS.add(found)
        return found

    return re.sub(r"\{\{\s*secrets\.([A-Za-z0-9_.-]+)\s*\}\}", value, text)


def redact(text):
    for secret in SECRETS:
        text = text.replace(secret, "****").replace(base64.b64encode(secret.encode()).decode(), "****")
    return text


def log(*words):
    print(redact(" ".join(str(w) for w in words)), flush=True)


# §4 Input: every place that does not fit, by JSON pointer, before anything is sent.
def check(v):
    problems = []

    def text(path, value, pattern=None):
        if value is None:
            problems.append({"path": path, "reason": "is required"})
        elif not isinstance(value, str):
            problems.append({"path": path, "reason": "must be a text"})
        elif pattern and not re.fullmatch(pattern, value):
            problems.append({"path": path, "reason": "must match " + pattern})

    text("/amount", v.get("amount"), r"[0-9]+(\.[0-9]{2})?")
    if isinstance(v.get("payee"), dict):
        text("/payee/id", v["payee"].get("id"))
    else:
        problems.append({"path": "/payee", "reason": "must be an object"})
    return problems


# §3 The key: the same for every delivery of one piece of work.
def key_of(job):
    parts = [job.process_instance_key, job.element_instance_key, job.variables.get("loopCounter")]
    return "-".join(str(p) for p in parts if p is not None)


def request(method, path, key, job, body=None):
    r = urllib.request.Request(TARGET + path, method=method, data=body, headers={
        "Content-Type": "application/json", "Idempotency-Key": key, "Authorization": resolve_secrets(job.custom_headers.get("auth", "")),
    })
    try:
        with urllib.request.urlopen(r, timeout=CALL_TIMEOUT) as response:
            return response.status, response.read().decode()
    except urllib.error.HTTPError as e:
        return e.code, e.read().decode()


def believe(text, key):
    """Takes an answer only when it is about the key."""
    try:
        payment = json.loads(text)
        if payment.get("key") == key:
            return outcome("done", variables={"reference": payment["id"]})
    except (ValueError, KeyError, AttributeError):
        pass
    return outcome("unknown", "the target's answer is about something else")


def send(job, key):
    body = json.dumps({name: job.variables[name] for name in ("amount", "payee")}).encode()
    try:
        status, text = request("POST", "/payments", key, job, body)
    except OSError as e:
        return outcome("unknown", f"no answer: {e}")
    except Exception as e:  # a broken answer, as http.client.RemoteDisconnected
        return outcome("unknown", f"no whole answer: {e}")
    if status in (200, 201):
        return believe(text, key)
    if status == 422:  # the only listed rejection; this may be a repeat, so the target has to confirm it
        found = resolve(job, key)
        return outcome("rejected", f"the target answered {status}", "Refused") if found["kind"] == "notSent" else found
    return outcome("unknown", f"the target answered {status}: {text}")


def resolve(job, key):
    try:
        status, text = request("GET", "/payments/" + urllib.parse.quote(key, safe=""), key, job)
    except Exception as e:
        return outcome("unknown", f"asked for it, no answer: {e}")
    if status == 200:
        return believe(text, key)
    if status == 404:
        return outcome("notSent", "the target has no trace of it")
    return outcome("unknown", f"asked for it, the target answered {status}")


# §6 Nothing is sent again before the fate of what was sent is known.
def perform(job):
    problems = check(job.variables)
    if problems:
        message = "; ".join(f"{p['path']}: {p['reason']}" for p in problems)
        return outcome("rejected", message, "InvalidInput", {"invalidInput": problems})
    try:
        resolve_secrets(job.custom_headers.get("auth", ""))
    except LookupError as e:
        return outcome("fatal", str(e))
    key = key_of(job)
    if (job.variables.get(MARKER) or {}).get("unresolved"):
        found = resolve(job, key)
        if found["kind"] != "notSent":
            return found
    sent = send(job, key)
    return resolve(job, key) if sent["kind"] == "unknown" else sent


class Connector:
    def __init__(self):
        self.zeebe = ZeebeAdapter(create_insecure_channel(grpc_address=os.environ.get("ZEEBE_ADDRESS", "127.0.0.1:26500")))
        self.stopping = False
        self.running = set()

    async def report(self, job, o):
        message = redact(o["message"])
        if o["kind"] == "done":
            return await self.zeebe.complete_job(job.key, o["variables"])
        if o["kind"] == "rejected":
            return await self.zeebe.throw_error(job.key, message, o["variables"], o["code"])
        if o["kind"] == "fatal":
            return await self.zeebe.fail_job(job.key, 0, message, 0, {})
        failures = (job.variables.get(MARKER) or {}).get("failures", 0) + 1
        marker = {MARKER: {"failures": failures, "unresolved": o["kind"] == "unknown"}}
        pause = min(BACKOFF * 2 ** min(failures - 1, 6), 60 * BACKOFF) * (0.5 + random.random() / 2)
        return await self.zeebe.fail_job(job.key, max(job.retries - 1, 0), message, round(pause), marker)

    async def extend(self, job):
        while True:
            await asyncio.sleep(LEASE / 2000)
            try:
                await self.zeebe.update_job_timeout(job.key, LEASE)
            except Exception as e:
                log("the lease of job", job.key, "was not extended:", type(e).__name__)

    # §2 The lease is extended while the work goes on; a report is repeated while the gateway cannot be reached.
    async def handle(self, job):
        lease = asyncio.create_task(self.extend(job))
        try:
            o = await asyncio.to_thread(perform, job)
        except Exception as e:
            o = outcome("fatal", f"the handler failed: {e}")
        finally:
            lease.cancel()
        end = time.monotonic() + LEASE / 1000
        while True:
            try:
                return await self.report(job, o)
            except (ZeebeGatewayUnavailableError, ZeebeBackPressureError) as e:
                if time.monotonic() > end:
                    return log("the outcome of job", job.key, "was not taken:", type(e).__name__)
                await asyncio.sleep(0.1)
            except Exception as e:  # the job is gone, or somebody was faster
                return log("the outcome of job", job.key, "was not taken:", type(e).__name__)

    # §1 Jobs are polled for; what runs bounds what is asked for.
    async def run(self):
        loop = asyncio.get_running_loop()
        for s in (signal.SIGTERM, signal.SIGINT):
            loop.add_signal_handler(s, self.stop)
        said = False
        while not self.stopping:
            try:
                async for job in self.zeebe.activate_jobs(JOB_TYPE, "python-example", LEASE, 16, [], 500 if said else -1):
                    task = asyncio.create_task(self.handle(job))
                    self.running.add(task)
                    task.add_done_callback(self.running.discard)
                if not said:
                    log(JOB_TYPE, "connector is ready")
                said = True
                while len(self.running) >= 16:
                    await asyncio.wait(self.running, return_when=asyncio.FIRST_COMPLETED)
            except Exception as e:
                if not self.stopping:
                    log("asking for jobs failed:", type(e).__name__)
                    await asyncio.sleep(0.2)
        if self.running:
            await asyncio.wait(self.running)

    def stop(self):
        self.stopping = True


async def main():
    await Connector().run()  # its channel belongs to the loop that runs


asyncio.run(main())
