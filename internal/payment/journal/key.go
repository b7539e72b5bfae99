package journal

import (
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

// APIProcess is the namespace of the keys with which callers start granted processes and open agreements.
const APIProcess = "process.start"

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

// TransactionID derives the id of a payment from the first use of its caller's key.
func TransactionID(tenantID, api, callerID string) string {
	name := tenantID + "\x00" + api + "\x00" + callerID // no part can hold a zero byte
	return uuid.NewSHA1(uuid.Nil, []byte(name)).String()
}

// KeyOfProcess returns the idempotency key of the instance that a caller starts. Its Key is the id of an agreement.
func KeyOfProcess(tenant, process, callersKey string) sdk.OnceKey {
	return KeyOfAgreement(tenant, TransactionID(tenant, process, callersKey))
}

// KeyOfAgreement returns the idempotency key of the agreement with an id.
func KeyOfAgreement(tenant, id string) sdk.OnceKey {
	return sdk.OnceKey{Tenant: tenant, API: APIProcess, Key: id}
}
