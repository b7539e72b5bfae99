package mojaloop

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/google/uuid"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment/railview"
)

// railID is the name of the scheme among a tenant's rails.
const railID = "mojaloop"

// issuer is the same for every scheme, because the id of a transfer is a UUID or a ULID.
const issuer = "mojaloop"

// The defaults of times.graceSeconds and times.transferTimeout, in seconds.
const (
	DefaultGrace           = 30
	DefaultTransferTimeout = 15
)

// RailEngine is what a [Rail] needs of the engine; *sdk.Client is one.
type RailEngine interface {
	Creator
	LookupInstance(ctx context.Context, processInstanceKey int64) (sdk.InstanceView, error)
	AppendJournal(ctx context.Context, entry sdk.Append) (variables []byte, appended bool, err error)
}

// Rail is a participant's scheme as a rail of payments with legs. A transfer that we send is a payout. A transfer that we receive is a
// collection, which the fulfilment sends.
//
// The scheme responds by callbacks. The [Server] stores each one as a memo of its payment, which wakes the job on any node,
// and the rail's next call reads it there.
type Rail struct {
	*Participant
	engine   RailEngine
	payments railview.Payments
	parties  partyWaiters
	quotes   openQuotes
	// relayAfter is how long a lookup waits before it looks for a response that another node has received.
	relayAfter time.Duration
	// startedAt is when this node built the rail. Responses to named lookups from before then may still arrive.
	startedAt time.Time
}

// NewRail returns the rail of a participant. alone is true if this node receives all of the switch's callbacks.
func NewRail(p *Participant, engine RailEngine, alone bool) *Rail {
	r := &Rail{Participant: p, engine: engine, payments: railview.Payments{Engine: engine, Rail: railID}, relayAfter: 25 * time.Millisecond}
	r.startedAt = p.Now()
	if alone {
		r.relayAfter = time.Second
	} else {
		p.mixedLookups.Store(true)
	}
	return r
}

// Identity implements rail.Identifier.
func (r *Rail) Identity() (address, account string) { return r.Hub, r.FSPID }

// Capabilities implements rail.Rail. The switch is idempotent, but a transfer expires, so only the rail knows when to send it again.
func (r *Rail) Capabilities(context.Context) (rail.Capabilities, error) {
	kinds := []rail.Kind{rail.Payout, rail.Collect}
	return rail.Capabilities{Operations: kinds, Quotes: true, PollEvery: r.pollEvery(), Issuer: issuer}, nil
}

// Quote implements rail.Quoter.
func (r *Rail) Quote(ctx context.Context, op rail.Operation) (rail.Quote, rail.Result) {
	if op.Kind == rail.Collect {
		return r.checkOffer(ctx, op)
	}
	return r.quotePayout(ctx, op)
}

// Send implements rail.Rail.
func (r *Rail) Send(ctx context.Context, op rail.Operation) rail.Result {
	if op.Kind == rail.Collect {
		return r.fulfil(ctx, op)
	}
	return r.sendTransfer(ctx, op)
}

// Query implements rail.Rail.
func (r *Rail) Query(ctx context.Context, op rail.Operation) rail.Result {
	if op.Kind == rail.Collect {
		return r.queryIncoming(ctx, op)
	}
	return r.queryOutgoing(ctx, op)
}

func orDefault(set contract.Seconds, standard time.Duration) time.Duration {
	return cmp.Or(time.Duration(set), standard)
}

func (r *Rail) pollEvery() time.Duration {
	const standard = DefaultTransferTimeout * time.Second
	return min(orDefault(r.Times.Transfer, standard), orDefault(r.Times.Patch, standard))
}

// The ids of a payment's transfers and quotes differ from its own only in the last two bytes. So the first transfer has the payment's
// id, and the id of the first quote leads back to it without a record in the engine.
const attemptByte, roundByte = 14, 15

// transferIDOf returns the id of a payout, which is as much a function of the payment and the attempt as its reference is.
func transferIDOf(paymentID string, attempt int) string { return flip(paymentID, attemptByte, attempt) }

// quoteIDOf returns the id of one of a transfer's quotes. For round 0 it is its own inverse.
func quoteIDOf(transferID string, round int) string { return flip(transferID, roundByte, round+1) }

// flip returns "" if id is no UUID.
func flip(id string, index, bits int) string {
	parsed, err := uuid.Parse(id)
	if err != nil {
		return ""
	}
	parsed[index] ^= byte(bits)
	return parsed.String()
}

// bindID makes the id of a later quote or transfer lead to its payment.
func (r *Rail) bindID(ctx context.Context, p *rail.Payment, id string) error {
	if id == p.ID || id == quoteIDOf(p.ID, 0) {
		return nil
	}
	return r.engine.Bind(ctx, sdk.OnceKey{Tenant: r.Tenant, API: contract.APISchemeQuotesSent, Key: id}, p.Journal)
}

// rejectedWith is an error of the scheme as the result of an operation.
func rejectedWith(code string) rail.Result {
	why := Rejection(code)
	return rail.Result{State: rail.Rejected, Code: why.Code, Reason: why.Reason}
}

// codeOf returns the code with which the switch has rejected a request.
func codeOf(err error) string {
	var no errRefused
	if errors.As(err, &no) {
		return no.problem.Code
	}
	return ""
}

// resultOf is what the delivery of a message proves about its operation. The switch only queues what it accepts.
func resultOf(what delivery, err error, transferID string) rail.Result {
	var busy *sdk.Busy
	switch what {
	case accepted:
		return rail.Result{State: rail.Pending, ProviderReference: transferID}
	case notSent:
		return rail.Result{State: rail.NotSent, Busy: errors.As(err, &busy), Reason: "the switch cannot be reached"}
	case refused:
		return rail.Result{Reason: Rejection(codeOf(err)).Reason}
	}
	return rail.Result{Reason: "the switch did not respond"}
}
