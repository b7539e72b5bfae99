package journal

import (
	"cmp"

	"github.com/google/uuid"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
)

// The namespaces of the idempotency keys of payments.
const (
	APITransfer   = entry.APITransfer
	APIRefund     = entry.APIRefund
	APICollection = entry.APICollection

	APIGSMATransfer    = "gsma.transfer"
	APIGSMADeposit     = "gsma.deposit"
	APIGSMATransaction = "gsma.transaction"
)

// RecordKey returns the idempotency key of a start in the form that its terms keep. Every job carries the terms, so it leaves out what
// they already say.
func RecordKey(once sdk.Once, terms payment.Terms) payment.Key {
	key := payment.Key{API: once.API, BodyHash: once.BodyHash}
	if once.Tenant != terms.Owner() {
		key.Tenant = once.Tenant
	}
	if once.Key != terms.TransactionID {
		key.ID = once.Key
	}
	return key
}

// KeyOf returns the idempotency key that the terms of a payment with legs have recorded.
func KeyOf(terms payment.Terms) sdk.OnceKey {
	return sdk.OnceKey{Tenant: cmp.Or(terms.Key.Tenant, terms.Owner()), API: terms.Key.API, Key: cmp.Or(terms.Key.ID, terms.TransactionID)}
}

// TransactionID derives the id of a payment from the first use of its caller's key.
func TransactionID(tenantID, api, callerID string) string {
	name := tenantID + "\x00" + api + "\x00" + callerID // no part can hold a zero byte
	return uuid.NewSHA1(uuid.Nil, []byte(name)).String()
}
