package phee

import (
	"slices"
	"strings"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	pheeams "github.com/payhub/payhub/internal/phee/ams"
	pheegsma "github.com/payhub/payhub/internal/phee/gsma"
	"github.com/payhub/payhub/internal/phee/mock"
	"github.com/payhub/payhub/internal/phee/mojaloop"
	"github.com/payhub/payhub/internal/phee/mpesa"
)

// placeholder stands for a tenant in job types, as in the published flows.
const placeholder = "DFSPID"

// JobTypes lists every job type that can be served; those of one tenant end with DFSPID.
func JobTypes() []string {
	var types []string
	for _, h := range Handlers(Parts{
		Tenants: []string{placeholder}, Systems: func(string) (ams.System, bool) { return nil, false },
		Scheme: nowhere{}, Inbound: &mojaloop.Inbound{}, Providers: func(string) (pheegsma.Provider, bool) { return nil, false }, Mocks: true,
		MPESA: func(string) (mpesa.Provider, bool) { return nil, false },
	}) {
		types = append(types, h.Type())
	}
	slices.Sort(types)
	return types
}

// Serves says whether a job type is one of JobTypes, for whatever tenant.
func Serves(jobType string) bool {
	return slices.ContainsFunc(JobTypes(), func(t string) bool {
		prefix, ofTenant := strings.CutSuffix(t, placeholder)
		return t == jobType || ofTenant && len(jobType) > len(prefix) && strings.HasPrefix(jobType, prefix)
	})
}

// ServesInDevOnly says whether a job type is one of the mock connector's, which pretend to move money: payhub dev serves them, and nobody
// else does.
func ServesInDevOnly(jobType string) bool {
	return slices.ContainsFunc(Parts{Mocks: true}.mocks(), func(h sdk.Handler) bool { return h.Type() == jobType })
}

// Messages lists the messages that somebody publishes to Payment Hub EE's flows: workers, what comes from schemes and providers,
// and operators.
func Messages() []string {
	return []string{
		mojaloop.MessagePartyLookup, mojaloop.MessageQuoteCallback, mojaloop.MessageQuoteError, mojaloop.MessageTransferMessage,
		mojaloop.MessageTransferResponse, mojaloop.MessageTransactionRequest, mojaloop.MessageAcceptQuote,
		pheegsma.MessageAccountStatus, pheegsma.MessageTransferResponse, mock.MessageTransferResponse, pheeams.MessageAccountLookup,
		mpesa.MessageTransactionRequest, MessageOperator,
	}
}

// CorrelationKeyOf returns the variable whose value is the key of one of [Messages].
func CorrelationKeyOf(message string) string {
	if message == mojaloop.MessageQuoteCallback || message == mojaloop.MessageQuoteError {
		return contract.VarQuoteID
	}
	return contract.VarTransactionID
}

// MessageOperator is how an operator lets a flow go on that waits for one; its key is transactionId. operatorManualOverride=true ends
// the flow; transferFailed and transferState say what the operator found out.
const MessageOperator = "operator-manual-recovery"

// nowhere is a scheme that is only there to have its jobs listed; none of its methods is ever called.
type nowhere struct{ mojaloop.Scheme }
