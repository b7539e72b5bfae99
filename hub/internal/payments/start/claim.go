package start

import (
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/internal/payment/journal"
)

// Claim returns the start of an instance that only occupies the id of a transfer, for a request that starts in the namespace api.
func Claim(tenant, id, api string) sdk.Once {
	key := sdk.OnceKey{Tenant: tenant, API: journal.APITransfer, Key: id}
	return sdk.Once{OnceKey: key, BodyHash: []byte(api), ProcessID: flows.PaymentRecord}
}

// IsClaim reports whether an instance was started by [Claim], and so is no payment.
func IsClaim(view sdk.InstanceView) bool {
	return view.ProcessID == flows.PaymentRecord && len(view.Journal) == 0
}
