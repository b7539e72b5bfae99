"""The messages and codes of Airtel Money in one country: collections, payouts, name lookup and the balance.

Errors come with HTTP 200, and status.success is unreliable. The transaction's own status decides, and then the response code.
"""

import hashlib
import os
import re
from typing import Any

import provider

Json = dict[str, Any]

DIAL_CODE = os.environ["AIRTEL_DIAL_CODE"]
PIN = os.environ["AIRTEL_ENCRYPTED_PIN"]
PAYOUTS = f"/standard/{os.environ.get('AIRTEL_PAYOUT_VERSION', 'v2')}/disbursements/"

# What Airtel does with a repeated collection is not documented, so the adapter is not idempotent.
CAPABILITIES: Json = {
    "operations": ["payout", "collect"],
    "idempotent": False,
    "partyLookup": os.environ.get("AIRTEL_NAME_LOOKUP") != "off",
    "balance": True,
    "issuer": "airtel-money",
}


def rejected(code: str, reason: str) -> Json:
    return {"state": "rejected", "code": code, "reason": reason}


def halted(reason: str) -> Json:
    return {"state": "rejected", "halted": True, "reason": reason}


NO_WALLET = rejected("PARTY_NOT_FOUND", "the number has no Airtel Money wallet in this country")

# The codes after which no money has moved. Those that end in 14 and 24 are timeouts, and are deliberately not listed.
REFUSALS: dict[str, Json] = {
    "DP00800001002": rejected("PAYER_REJECTED", "the customer gave a wrong PIN"),
    "DP00800001003": rejected("LIMIT_EXCEEDED", "the customer's limit is reached"),
    "DP00800001004": rejected("INVALID_REQUEST", "Airtel does not accept the amount"),
    "DP00800001005": rejected("PAYER_REJECTED", "the customer entered no PIN"),
    "DP00800001007": rejected("INSUFFICIENT_FUNDS", "the customer has insufficient funds"),
    "DP00800001008": rejected("OTHER", "Airtel refused the collection"),
    "DP00800001009": rejected("OTHER", "Airtel refused the collection"),
    "DP00800001010": rejected("OTHER", "Airtel does not allow collections to this payee"),
    "DP00800001026": rejected("INVALID_REQUEST", "Airtel requires a signature that the adapter does not send"),
    "DP00800001029": rejected("TIMEOUT", "the prompt has expired"),
    "DP00900001003": rejected("LIMIT_EXCEEDED", "a limit at Airtel is reached"),
    "DP00900001004": rejected("INVALID_REQUEST", "Airtel does not accept the amount"),
    "DP00900001005": rejected("OTHER", "Airtel refused the payout"),
    "DP00900001007": halted("our account at Airtel has insufficient funds"),
    "DP00900001009": rejected("OTHER", "Airtel refused the payout"),
    "DP00900001010": rejected("OTHER", "Airtel refused the payout"),
    "DP00900001012": NO_WALLET,
    "DP00900001013": rejected("OTHER", "Airtel refused the payout"),
    "DP00900001016": halted("Airtel requires a signature that the adapter does not send"),
}
PAID = {"DP00800001001", "DP00900001001"}
OPEN = {"DP00800001000", "DP00800001006", "DP00900001000", "DP00900001006"}
DUPLICATE = {"DP00900001011", "DP00900001017"}
NOT_FOUND = {"DP00800001025", "DP00900001015"}


def transaction_id(reference: str) -> str:
    """Airtel's idempotency key has letters and digits only."""
    return hashlib.sha256(reference.encode()).hexdigest()[:32]


def local_number(kind: str, identifier: str) -> str | None:
    """Airtel's phone numbers have no country code."""
    digits = identifier.removeprefix("+")
    if kind != "MSISDN" or not digits.isascii() or not digits.isdigit() or not digits.startswith(DIAL_CODE):
        return None
    return digits.removeprefix(DIAL_CODE)


def send(reference: str, operation: Json) -> Json:
    number = local_number(operation["party"]["partyIdType"], operation["party"]["partyIdentifier"])
    if number is None:
        return NO_WALLET
    if operation["amount"]["currency"] != provider.CURRENCY:
        return rejected("CURRENCY_MISMATCH", f"this rail pays {provider.CURRENCY} only")
    key = transaction_id(reference)
    transaction = {"amount": provider.Number(operation["amount"]["amount"]), "id": key}
    if operation["kind"] == "collect":
        path = "/merchant/v1/payments/"
        body = {"reference": operation.get("alias", key), "subscriber": {"msisdn": number}, "transaction": transaction}
    else:
        path = PAYOUTS
        payee = {"msisdn": number, "currency": provider.CURRENCY}
        body = {"reference": key, "payee": payee, "pin": PIN, "transaction": {**transaction, "type": "B2C"}}
    try:
        response = provider.call("POST", path, body, deadline=operation["deadline"])
    except provider.NotSent as cause:
        return {"state": "notSent", "reason": str(cause)}
    code = response_code(response)
    if response.get("status_code") == "ROUTER116":
        return explained({"state": "notSent", "halted": True, "reason": "Airtel cannot decrypt the PIN"}, response)
    if code in DUPLICATE:  # an earlier request has arrived, so this is not a failure
        return query(reference, operation["kind"])
    return explained(outcome(response) or REFUSALS.get(code) or unlisted(response), response)


def query(reference: str, kind: str) -> Json:
    """A refusal alone is that of the query, and says nothing about the transaction."""
    key = transaction_id(reference)
    path = {"collect": f"/standard/v1/payments/{key}", "payout": f"{PAYOUTS}{key}?transactionType=B2C"}[kind]
    response = provider.call("GET", path)
    if response_code(response) in NOT_FOUND:
        return {"state": "none"}
    return explained(outcome(response) or unlisted(response), response)


def response_code(response: Json) -> str:
    return str((response.get("status") or {}).get("response_code", ""))


def own_words(response: Json) -> str:
    """Returns Airtel's message as the end of a reason. Callers read it, so long numbers are left out."""
    transaction = (response.get("data") or {}).get("transaction") or {}
    message = transaction.get("message") or (response.get("status") or {}).get("message") or response.get("status_message")
    return ": " + re.sub(r"\d{7,}", "…", str(message)) if message else ""


def explained(result: Json, response: Json) -> Json:
    return {**result, "reason": result["reason"] + own_words(response)} if "reason" in result else result


def outcome(response: Json) -> Json | None:
    """Returns what a response says about the transaction itself."""
    transaction = (response.get("data") or {}).get("transaction") or {}
    status, code = transaction.get("status"), response_code(response)
    if status == "TS" or status is None and code in PAID:
        return paid(transaction)
    if status in ("TF", "TE"):
        return REFUSALS.get(code, rejected("OTHER", "the transaction has failed or expired at Airtel"))
    if status in ("TIP", "TA") or code in OPEN:  # an accepted prompt says SUCCESS, with the code for "in process"
        return {"state": "pending"}
    return None


def paid(transaction: Json) -> Json:
    """payhub compares the amount with the payment's. Not every response of Airtel has one."""
    result = {"state": "done", "providerReference": transaction.get("airtel_money_id")}
    if transaction.get("amount") is not None:
        amount = str(transaction["amount"]).replace(",", "")
        result["amount"] = {"amount": amount, "currency": transaction.get("currency") or provider.CURRENCY}
    return result


def unlisted(response: Json) -> Json:
    raise LookupError(f"Airtel's code {response_code(response) or response.get('status_code')} is not listed{own_words(response)}")


def find_party(kind: str, identifier: str) -> Json:
    """No code for an unknown number is documented, so only the operation can reject one."""
    number = local_number(kind, identifier)
    if number is None:
        return NO_WALLET
    holder = provider.call("GET", f"/standard/v1/users/{number}").get("data") or {}
    return {"state": "done", "name": f"{holder.get('first_name', '')} {holder.get('last_name', '')}".strip()}


def balance() -> Json:
    account = provider.call("GET", "/standard/v1/users/balance")["data"]
    return {"amount": str(account["balance"]).replace(",", ""), "currency": provider.CURRENCY}


def incoming(notification: Json) -> Json:
    raise NotImplementedError("this adapter takes no paybill payments")
