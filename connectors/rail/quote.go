package rail

import (
	"context"
	"encoding/json"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// Quoter is a Rail whose two sides agree on the terms of an operation before money moves, as the participants of a scheme do. It sets
// [Capabilities.Quotes], and each of its operations has [Operation.Payment].
type Quoter interface {
	// Quote replaces FindParty. It returns the terms with Done, or Rejected. After Pending it is called again, and the rail sets its own
	// deadline. After any other state it is called again until the payment's deadline. The operation has no reference yet.
	Quote(ctx context.Context, op Operation) (Quote, Result)
	// Decline reports that a collection which was quoted will not be sent. It may be called more than once, or never.
	Decline(ctx context.Context, op Operation, why contract.Code)
}

// Quote has the terms of an operation.
type Quote struct {
	// Name is that of the party, and Institution is where it has its account.
	Name, Institution string
	// Amount is what a payout has to transfer, and zero if that is the operation's amount. The payer pays an increase, and the tenant
	// keeps a decrease as its commission.
	Amount money.Amount
	// Fee is what the payee's institution takes from the payee.
	Fee money.Amount
	// Cost goes with [StagePricing]. It is what [Payment.Target] costs in the currency of the operation.
	Cost money.Amount
	// Wait goes with Pending. It is the time until the next call, unless a memo arrives first.
	Wait time.Duration
}

// Payment is what a [Quoter] knows about the payment of an operation.
type Payment struct {
	ID string
	// Journal is the engine's key of the payment.
	Journal  int64
	Payer    contract.Party
	RefundOf string
	// Details are what the payment's caller, or the rail itself, has said about it at its start.
	Details json.RawMessage
	// Target is set if the rail converts a payout. The payee gets it, and the operation's amount is its cost.
	Target money.Amount
	// Attempt numbers the payouts of the payment. With ID it gives the operation's reference.
	Attempt int
	Stage   Stage
	// Now is the engine's time, which the times of memos share. RestoredAt is zero unless a restore may have lost memos.
	// AcceptedAt is the due date of a scheduled payment, whose payee is also looked up before it.
	Now, AcceptedAt, RestoredAt time.Time
	Memos                       Memos
}

// Stage says why an operation is quoted or queried.
type Stage int

// The stages.
const (
	// StageVerifying is a query about an operation that is resolved, or that may never have been admitted. Nothing may be sent for it.
	StageVerifying Stage = iota
	// StageScreening is a quote for a payment that hooks have yet to allow. It finds the party only, and another quote follows.
	StageScreening
	// StageQuoting is a quote of the terms.
	StageQuoting
	// StageSending is an operation that the provider has not accepted yet. A query may send the same request again.
	StageSending
	// StageAccepted is an operation that is pending.
	StageAccepted
	// StageDeciding is the last query before an operator's decision takes effect.
	StageDeciding
	// StagePricing is the first quote of a conversion. It finds the party and the cost, so the operation's amount has only its currency.
	StagePricing
)

// Memos are JSON values that a rail keeps in the journal of a payment.
type Memos interface {
	// Get reads the latest value under a name, and returns when it was stored.
	Get(name string, into any) (at time.Time, found bool)
	// Put stores a value with the result of the call. A crash may lose it.
	Put(name string, value any)
}
