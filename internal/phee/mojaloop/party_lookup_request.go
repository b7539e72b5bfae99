package mojaloop

import (
	"context"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/phee/shape"
)

// lookup is what party-lookup-request reads.
type lookup struct {
	shape.Payment
	IsRTP   bool `json:"isRtpRequest"`
	Retries int  `json:"partyLookupRetryCount"`
}

// PartyLookupRequest serves party-lookup-request-{dfsp}: ask the scheme whose customer the payee is, or the payer in a request
// to pay. A refusal of the scheme is told to the flow at once, in place of three timers of a minute.
func PartyLookupRequest(dfsp string, scheme Scheme, in *Inbound) sdk.Handler {
	return request[lookup]{
		jobType: "party-lookup-request-" + dfsp,
		send: func(ctx context.Context, j sdk.JobInfo, l lookup) error {
			party := l.To()
			if l.IsRTP {
				party = l.From()
			}
			return scheme.RequestParty(ctx, PartyRequest{Tenant: l.Tenant, TransactionID: l.TransactionID, InstanceKey: j.ProcessInstanceKey, Party: party})
		},
		refused: func(ctx context.Context, l lookup, e shape.ErrorInformation) error {
			return in.PartyFound(ctx, PartyFound{Tenant: l.Tenant, TransactionID: l.TransactionID, From: l.Tenant, Error: &e})
		},
		answer: func(l lookup) shape.Variables {
			return shape.Variables{shape.VarPartyLookupRetries: l.Retries + 1, "initiatorFspId": l.Tenant}
		},
	}.handler()
}
