package api

import (
	"slices"

	"github.com/payhub/payhub/hub/internal/orders/registration"
	"github.com/payhub/payhub/internal/payment/journal"
)

// The namespaces of idempotency keys, one per API. They never change.
const (
	apiTransfer         = journal.APITransfer
	apiRequest          = journal.APIRequest
	apiRefund           = journal.APIRefund
	apiCollection       = journal.APICollection
	apiGSMATransfer     = journal.APIGSMATransfer
	apiGSMADeposit      = journal.APIGSMADeposit
	apiGSMATransaction  = journal.APIGSMATransaction
	apiRegistration     = registration.API
	apiBulkRegistration = "partyRegistration.bulk"
	apiRemoval          = "partyRegistration.removal"
	apiHolder           = "partyRegistration.holder"
	apiValidation       = "accountValidation"
)

// TransferAPIs are the namespaces of idempotency keys of payments, those that move money.
func TransferAPIs() []string { return slices.Clone(transferAPIs) }

// transferAPIs has the namespaces of journal.ScopeOrdered. Its order decides which payment a caller's key means, if several have that key.
var transferAPIs = []string{apiTransfer, apiGSMATransfer, apiGSMADeposit, apiGSMATransaction, apiCollection}

// transactionID returns the first id of a caller's key.
func transactionID(tenantID, api, callerID string) string {
	return journal.TransactionID(tenantID, api, callerID)
}
