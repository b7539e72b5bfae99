package payments_test

import (
	"strings"
	"testing"

	"github.com/payhub/payhub/hub/batch"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestBatchTotalsFollowALateSuccessWithoutAnOperationsStore(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.StartWithoutLegs(t, "", "--operations.store", "none")
		file, _ := wages(50) // the last row, of 0.50, has an unknown payee
		path := sendBatch(t, p, "wages-may", file)
		awaitBatch(t, p, path, func(s batchSummary) bool { return s == batchSummary{"COMPLETED", 50, 49, 1, 0, 0, "12.25", "0.50"} })

		id := batch.PaymentKey(dev.PayerBank, path[strings.LastIndex(path, "/")+1:], 50).Key
		message := lateSuccess(t, p, id)
		awaitBatch(t, p, path, func(s batchSummary) bool { return s == batchSummary{"COMPLETED", 50, 49, 0, 0, 1, "12.25", "0.00"} })

		atDesk(t, p, message, "compensate")
		awaitBatch(t, p, path, func(s batchSummary) bool { return s == batchSummary{"COMPLETED", 50, 50, 0, 0, 0, "12.75", "0.00"} })
	})
}
