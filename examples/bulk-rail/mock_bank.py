"""A mock of an imaginary bank, with the test parties of the conformance kit."""

import time
import uuid
from typing import Any

from fastapi import FastAPI, HTTPException
from fastapi.responses import JSONResponse

PAGE_SIZE = 50
STATUS_BY_ENDING = {"0002": "CLOSED", "0005": "E4711"}

app = FastAPI()
batches: dict[str, tuple[float, list[dict[str, str]]]] = {}


@app.post("/batches")
async def create(batch: dict[str, Any]) -> None:
    """Executes a batch. If a party ends in 0004, the response is an error all the same."""
    if batch["id"] in batches:
        raise HTTPException(409)
    rows = [{**row, "currency": batch["currency"], "receipt": uuid.uuid4().hex} for row in batch["transfers"]]
    batches[batch["id"]] = (time.monotonic() + 1, rows)
    if any(row["to"].endswith("0004") for row in rows):
        raise HTTPException(504)


@app.get("/batches/{batch}")
async def read(batch: str, offset: int) -> JSONResponse:
    """Returns one page of results. Each transfer is queued for a second."""
    if batch not in batches:
        return JSONResponse({"error": "NO_SUCH_BATCH"}, 404)
    due, rows = batches[batch]
    page = rows[offset : offset + PAGE_SIZE]
    for row in page:
        row["status"] = "QUEUED" if time.monotonic() < due else STATUS_BY_ENDING.get(row["to"][-4:], "PAID")
    return JSONResponse({"transfers": page, "more": offset + PAGE_SIZE < len(rows)})
