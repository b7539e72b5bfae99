"""A rail for a bank that takes payouts in batches, and is polled for their results."""

import os
from decimal import Decimal
from typing import Any

import httpx
from payhub_adapter import rail


def transfer(member: rail.Member) -> dict[str, str]:
    """Translates a payout."""
    return {"id": member.short_reference, "to": member.party.party_identifier, "amount": member.amount.amount}


def result(row: dict[str, Any]) -> rail.Result:
    """Translates the bank's status of a transfer. After an exception, that member stays pending."""
    match row["status"]:
        case "PAID":
            amount = rail.money(row["amount"], row["currency"])
            charge = rail.money(row.get("fee", 0), row["currency"])
            return rail.done(row["receipt"], amount, charge)
        case "QUEUED":
            return rail.pending()
        case "CLOSED":
            return rail.rejected("ACCOUNT_CLOSED", "the account is closed")
    raise rail.UnknownOutcomeError(f"the bank's status {row['status']} is not listed")


class Bank(rail.Rail):
    """The bank rejects a batch whose id it has seen, however much later that comes."""

    submissions = rail.SubmissionRules(max_size=1000, drops_duplicates=True)

    def __init__(self, url: str, key: str) -> None:
        self.client = httpx.AsyncClient(base_url=url, headers={"Authorization": f"Bearer {key}"}, timeout=30)

    async def submit(self, submission_id: str, submission: rail.Submission) -> rail.Result:
        """Sends a batch. An error status is an unknown outcome, because the bank may have the batch."""
        transfers = [transfer(member) for member in submission.members]
        batch = {"id": submission_id, "currency": submission.total.currency, "transfers": transfers}
        response = await self.client.post("/batches", json=batch)
        if response.status_code == httpx.codes.CONFLICT:
            return rail.duplicate()
        response.raise_for_status()
        return rail.received()

    async def query_submission(self, submission_id: str, submission: rail.Submission) -> rail.Result:
        """Reads every page of a batch's results."""
        rows: list[dict[str, Any]] = []
        while True:
            response = await self.client.get(f"/batches/{submission_id}", params={"offset": len(rows)})
            page = response.json(parse_float=Decimal)
            if page.get("error") == "NO_SUCH_BATCH":  # A bare 404 may come from a proxy.
                return rail.not_found()
            response.raise_for_status()
            rows += page["transfers"]
            if not page["more"]:
                return rail.received(rail.members(rows, lambda row: row["id"], result))


if __name__ == "__main__":
    rail.serve(Bank(os.environ["BANK_URL"], os.environ["BANK_KEY"]))
