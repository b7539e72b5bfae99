package mojaloop

import (
	"context"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// Fallback serves the transfers that the [Rail] passes on, which are those of flows without legs. Package dfsp implements it.
type Fallback interface {
	// Journal returns the journal of the flow that an offered transfer starts.
	Journal(terms payment.Terms) *sdk.Journal
	// StopQuote returns why a job must not request its quote.
	StopQuote(ctx context.Context, p *Participant, job sdk.JobInfo) (why contract.Result, stops bool)
	// QuotedAmount returns what an instance has requested a quote for. isOpen is false if the payee's fees can no longer change that.
	QuotedAmount(view sdk.InstanceView) (amount contract.Amount, feesOnTop, isOpen bool)
	// IsRepeat reports whether the switch's callback only confirms an incoming transfer, so that it needs no inbox.
	IsRepeat(ctx context.Context, engine Lookup, tenant, transferID string, answer contract.SchemeAnswer) bool
	// Notify passes on what a bulk's callback reports about one transfer.
	Notify(ctx context.Context, engine JobEngine, news contract.BulkNews, one contract.BulkTransferState) error
	// State reads any outgoing payment, with what happened after its end. The time is zero while it is open.
	State(ctx context.Context, engine Lookup, key sdk.OnceKey, view sdk.InstanceView) (contract.State, time.Time, error)
	// Attempts reads the transfers for a request to pay. holder is the instance of one that has paid it or still may, and otherwise 0.
	// A further transfer binds the key next.
	Attempts(ctx context.Context, engine Lookup, tenant, requestID string) (holder int64, next sdk.OnceKey, err error)
}
