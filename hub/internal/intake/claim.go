package intake

import (
	"encoding/json"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/internal/payment/journal"
)

// claim has the variable that tells a claim from the other instances of its flow.
type claim struct {
	API string `json:"keyClaimedFor"`
}

// Claim returns the start of an instance that only occupies the id of a transfer, for a request that starts in the namespace api.
func Claim(tenant, id, api string) sdk.Once {
	key := sdk.OnceKey{Tenant: tenant, API: journal.APITransfer, Key: id}
	return sdk.Once{OnceKey: key, BodyHash: []byte(api), ProcessID: flows.PaymentRecord, Variables: claim{api}}
}

// IsClaim reports whether an instance was started by [Claim], and so is no payment.
func IsClaim(view sdk.InstanceView) bool {
	if view.ProcessID != flows.PaymentRecord {
		return false
	}
	var c claim
	return json.Unmarshal(view.Variables, &c) == nil && c.API != ""
}
