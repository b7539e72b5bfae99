"""Runs a payroll with the package payments, which openapi-python-client has generated from /v1/openapi.yaml."""

import csv
import io
import os
import time
import unittest

from payments import Client
from payments.api.batches import get_batch, get_batch_result, retry_batch, upload_batch
from payments.api.payments import get_payment
from payments.models import Batch, BatchState, PayeeCorrection, Problem, ProblemCode, RetryRequest, RetryRow, State
from payments.types import File

WAGES = """request_id,payer_identifier_type,payer_identifier,payee_identifier_type,payee_identifier,amount,currency
ada,MSISDN,27710101999,MSISDN,254708374149,11.00,USD
ben,MSISDN,27710101999,MSISDN,254700000001,12.00,USD
"""


class PayrollTest(unittest.TestCase):
    def setUp(self) -> None:
        client = Client(base_url=os.environ["HUB_URL"], raise_on_unexpected_status=True)
        self.caller = {"client": self.enterContext(client), "platform_tenant_id": "greenbank"}

    def upload(self, content: str) -> Batch | Problem:
        file = File(payload=io.BytesIO(content.encode()))
        return upload_batch.sync(
            body=file, file_name="june.csv", institution="simrail", idempotency_key="june", **self.caller
        )

    def final_rows(self, batch: Batch | Problem) -> list[dict[str, str]]:
        self.assertIsInstance(batch, Batch)
        deadline = time.monotonic() + 120
        while get_batch.sync(batch.id, **self.caller).state != BatchState.COMPLETED:
            self.assertLess(time.monotonic(), deadline, "the batch has not ended")
            time.sleep(0.1)
        return list(csv.DictReader(io.StringIO(get_batch_result.sync(batch.id, **self.caller))))

    def test_from_the_file_to_its_retried_rows(self) -> None:
        rejected = self.upload(WAGES.replace("12.00", "twelve"))
        self.assertEqual([error.field for error in rejected.errors], ["line 3, amount"])

        batch = self.upload(WAGES)
        paid, failed = self.final_rows(batch)
        self.assertEqual(self.upload(WAGES).id, batch.id)
        self.assertEqual((paid["request_id"], paid["status"]), ("ada", "COMMITTED"))
        self.assertEqual((failed["request_id"], failed["status"]), ("ben", "ABORTED"))

        correction = RetryRequest(rows=[RetryRow(row=int(failed["row"]), to=PayeeCorrection(id="254708374150"))])
        retry = retry_batch.sync(batch.id, body=correction, idempotency_key="first", **self.caller)
        (retried,) = self.final_rows(retry)
        self.assertEqual((retry.retry_of, retried["row"]), (batch.id, failed["row"]))
        payment = get_payment.sync(retried["transaction_id"], **self.caller)
        self.assertEqual((payment.state, payment.to.id, payment.amount), (State.COMMITTED, "254708374150", "12.00"))

        repeated = retry_batch.sync(batch.id, body=correction, idempotency_key="first", **self.caller)
        self.assertEqual(repeated.id, retry.id)
        second = retry_batch.sync(batch.id, body=correction, idempotency_key="second", **self.caller)
        self.assertEqual(second.code, ProblemCode.INVALID_STATE)
