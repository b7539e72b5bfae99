"""All that an account system's adapter needs. Extend AccountSystem, and pass it to serve."""

from .ams_base import AccountSystem, Code, Context, RejectionError, Status, fingerprint, receipt
from .ams_routes import serve
from .ams_types import (
    Account,
    CustomDataEntry,
    Instruction,
    Operation,
    PartyDetails,
    Receipt,
    SandboxAccount,
    Statement,
    StatementLine,
    Validation,
)
from .errors import BusyError
from .trace import trace_headers

__all__ = [
    "Account",
    "AccountSystem",
    "BusyError",
    "Code",
    "Context",
    "CustomDataEntry",
    "Instruction",
    "Operation",
    "PartyDetails",
    "Receipt",
    "RejectionError",
    "SandboxAccount",
    "Statement",
    "StatementLine",
    "Status",
    "Validation",
    "fingerprint",
    "receipt",
    "serve",
    "trace_headers",
]
