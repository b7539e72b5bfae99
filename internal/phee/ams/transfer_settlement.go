package ams

import (
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/phee/jobs"
)

// TransferSettlement serves transfer-settlement and transfer-settlement-paygops: put what was collected on the account. The amount is
// booked as it is; one of the originals cuts its cents off.
func TransferSettlement(jobType string, systems jobs.Systems) sdk.Handler {
	return crediting(jobType, "transferSettlementFailed", systems,
		func(c credit) string { return c.Tenant }, func(c credit) string { return c.Account }, true)
}
