"""Write payhub connectors in Python: declare a `Handler` and pass it to `run`."""

from .callbacks import Callback, Callbacks, InvalidCallbackError, Payment, Subject
from .handler import Handler, Job
from .outcomes import Done, Fatal, NotSent, Outcome, Rejected, Unknown
from .secrets import SecretProvider
from .settings import Settings, connect
from .worker import Worker, run

__all__ = [
    "Callback",
    "Callbacks",
    "Done",
    "Fatal",
    "Handler",
    "InvalidCallbackError",
    "Job",
    "NotSent",
    "Outcome",
    "Payment",
    "Rejected",
    "SecretProvider",
    "Settings",
    "Subject",
    "Unknown",
    "Worker",
    "connect",
    "run",
]
