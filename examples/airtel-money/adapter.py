"""The messages and codes of Airtel Money in one country: collections, payouts, name lookup and the balance.

Errors come with HTTP 200, and status.success is unreliable. The transaction's own status decides, and then the
response code.
"""

import hashlib
import os
import re
from decimal import Decimal
from typing import NoReturn

from payhub_adapter import rail
from payhub_adapter.rail import rejected

from provider import CURRENCY, Client, Json, NotSentError

DIAL_CODE = os.environ["AIRTEL_DIAL_CODE"]
PIN = os.environ["AIRTEL_ENCRYPTED_PIN"]
PAYOUTS = f"/standard/{os.environ.get('AIRTEL_PAYOUT_VERSION', 'v2')}/disbursements/"

NO_WALLET = rejected("PARTY_NOT_FOUND", "the number has no Airtel Money wallet in this country")

# The codes after which no money has moved. Those that end in 14 and 24 are timeouts, and are deliberately not listed.
REFUSALS: dict[str, rail.Result] = {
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
    "DP00900001007": rail.low_float("our account at Airtel has insufficient funds"),
    "DP00900001009": rejected("OTHER", "Airtel refused the payout"),
    "DP00900001010": rejected("OTHER", "Airtel refused the payout"),
    "DP00900001012": NO_WALLET,
    "DP00900001013": rejected("OTHER", "Airtel refused the payout"),
    "DP00900001016": rail.Result(
        state="rejected", halted=True, reason="Airtel requires a signature that the adapter does not send"
    ),
}
PAID = {"DP00800001001", "DP00900001001"}
OPEN = {"DP00800001000", "DP00800001006", "DP00900001000", "DP00900001006"}
DUPLICATE = {"DP00900001011", "DP00900001017"}
NOT_FOUND = {"DP00800001025", "DP00900001015"}


def transaction_id(reference: str) -> str:
    """Airtel's idempotency key has letters and digits only."""
    return hashlib.sha256(reference.encode()).hexdigest()[:32]


def local_number(party: rail.Party) -> str | None:
    """Airtel's phone numbers have no country code."""
    digits = party.party_identifier.removeprefix("+")
    if party.party_id_type != "MSISDN" or not re.fullmatch(f"{DIAL_CODE}[0-9]+", digits):
        return None
    return digits.removeprefix(DIAL_CODE)


def response_code(response: Json) -> str:
    """Returns a code such as DP00900001001."""
    return str((response.get("status") or {}).get("response_code", ""))


def own_words(response: Json) -> str:
    """Returns Airtel's message as the end of a reason. Callers read it, so long numbers are left out."""
    transaction = (response.get("data") or {}).get("transaction") or {}
    message = (
        transaction.get("message") or (response.get("status") or {}).get("message") or response.get("status_message")
    )
    return ": " + re.sub(r"\d{7,}", "…", str(message)) if message else ""


def explained(result: rail.Result, response: Json) -> rail.Result:
    """Adds Airtel's message to a result that has a reason."""
    return result.model_copy(update={"reason": result.reason + own_words(response)}) if result.reason else result


def outcome(response: Json) -> rail.Result | None:
    """Returns what a response says about the transaction itself."""
    transaction = (response.get("data") or {}).get("transaction") or {}
    status, code = transaction.get("status"), response_code(response)
    if status == "TS" or (status is None and code in PAID):
        return paid(transaction)
    if status in ("TF", "TE"):
        return REFUSALS.get(code, rejected("OTHER", "the transaction has failed or expired at Airtel"))
    if status in ("TIP", "TA") or code in OPEN:  # an accepted prompt says SUCCESS, with the code for "in process"
        return rail.pending()
    return None


def paid(transaction: Json) -> rail.Result:
    """payhub compares the amount with the payment's. Not every response of Airtel has one."""
    receipt = str(transaction.get("airtel_money_id") or "") or None
    if transaction.get("amount") is None:
        return rail.done(receipt, None)
    amount = str(transaction["amount"]).replace(",", "")
    return rail.done(receipt, rail.money(amount, transaction.get("currency") or CURRENCY))


def unlisted(response: Json) -> NoReturn:
    """Makes the outcome unknown."""
    code = response_code(response) or response.get("status_code")
    raise rail.UnknownOutcomeError(f"Airtel's code {code} is not listed{own_words(response)}")


class Airtel(rail.Rail):
    """What Airtel does with a repeated collection is not documented, so the rail is not idempotent."""

    issuer = "airtel-money"

    def __init__(self) -> None:
        self.client = Client()

    async def payout(self, reference: str, operation: rail.Operation) -> rail.Result:
        """Sends a disbursement."""
        key = transaction_id(reference)
        payee = {"msisdn": local_number(operation.party), "currency": CURRENCY}
        transaction = {"amount": Decimal(operation.amount.amount), "id": key, "type": "B2C"}
        body = {"reference": key, "payee": payee, "pin": PIN, "transaction": transaction}
        return await self._send(reference, operation, PAYOUTS, body)

    async def collect(self, reference: str, operation: rail.Operation) -> rail.Result:
        """Prompts the customer."""
        key = transaction_id(reference)
        subscriber = {"msisdn": local_number(operation.party)}
        transaction = {"amount": Decimal(operation.amount.amount), "id": key}
        body = {"reference": operation.alias or key, "subscriber": subscriber, "transaction": transaction}
        return await self._send(reference, operation, "/merchant/v1/payments/", body)

    async def _send(self, reference: str, operation: rail.Operation, path: str, body: Json) -> rail.Result:
        if local_number(operation.party) is None:
            return NO_WALLET
        if operation.amount.currency != CURRENCY:
            return rejected("CURRENCY_MISMATCH", f"this rail pays {CURRENCY} only")
        try:
            response = await self.client.call("POST", path, body)
        except NotSentError as cause:
            return rail.not_sent(str(cause))
        code = response_code(response)
        if response.get("status_code") == "ROUTER116":
            return explained(
                rail.Result(state="notSent", halted=True, reason="Airtel cannot decrypt the PIN"), response
            )
        if code in DUPLICATE:  # an earlier request has arrived, so this is not a failure
            return await self.query(rail.Query(reference, operation.short_reference, operation.kind))
        return explained(outcome(response) or REFUSALS.get(code) or unlisted(response), response)

    async def query(self, query: rail.Query) -> rail.Result:
        """A refusal alone is that of the query, and says nothing about the transaction."""
        key = transaction_id(query.reference)
        paths = {"collect": f"/standard/v1/payments/{key}", "payout": f"{PAYOUTS}{key}?transactionType=B2C"}
        response = await self.client.call("GET", paths[query.kind])
        if response_code(response) in NOT_FOUND:
            return rail.not_found()
        return explained(outcome(response) or unlisted(response), response)

    async def balance(self) -> rail.Amount:
        """Returns the float."""
        account = (await self.client.call("GET", "/standard/v1/users/balance"))["data"]
        return rail.money(str(account["balance"]).replace(",", ""), CURRENCY)


class AirtelWithLookup(Airtel):
    """For an application that may look up the holders of wallets."""

    async def find_party(self, party: rail.Party, bank_code: str | None) -> rail.PartyResult:
        """No code for an unknown number is documented, so only the operation can reject one."""
        number = local_number(party)
        if number is None:
            return rail.PartyResult(state="rejected", code=NO_WALLET.code, reason=NO_WALLET.reason)
        holder = (await self.client.call("GET", f"/standard/v1/users/{number}")).get("data") or {}
        name = f"{holder.get('first_name', '')} {holder.get('last_name', '')}".strip()
        return rail.PartyResult(state="done", name=name)


if __name__ == "__main__":
    rail.serve(Airtel() if os.environ.get("AIRTEL_NAME_LOOKUP") == "off" else AirtelWithLookup())
