// Package guard puts the rules of the account-system contract around a system that keeps only some of them: most core banking
// systems can hold, debit and credit under a code of the caller's, and know neither a status by that code alone, nor a fence, nor
// that a hold ends once.
//
// What decides is kept in Notes: registers that are written once. Before anything is sent, what is to be done is noted under its
// reference; whoever ends a hold (a booking or a release) writes its name into the hold's one register first, and only the one
// whose name is there goes on. So two workers, a restart in the middle and a request that was believed lost all come to the same
// decision, although the system itself would take a booking after a release. What the guard cannot rule out is what does not pass
// it: a clerk or another program that moves the same money at the system directly.
//
// A refusal is checked against the books before it is noted. It is final then, with one exception: a booking or release that the system refused may be sent again under the same reference.
// The scheme has decided by then and nobody else may end the hold, so the only way out is that it is taken in the end.
package guard

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract/money"
)

// Move is one operation as a Core is asked to do it. Everything in it is the same in every attempt but Attempt.
type Move struct {
	Operation ams.Operation `json:"operation"`
	Reference ams.Reference `json:"reference"`
	// Target is the hold of a booking or release and the original of a reversal; TargetOperation says which operation that was.
	Target          ams.Reference `json:"target,omitempty"`
	TargetOperation ams.Operation `json:"targetOperation,omitempty"`
	Account         ams.Account   `json:"account,omitempty"`
	Amount          money.Amount  `json:"amount,omitzero"`
	// Expires is the expiry of a hold, zero for none.
	Expires time.Time `json:"expires,omitzero"`
	// Reason is why a reversal is made.
	Reason string `json:"reason,omitempty"`
	// Entries are the debits and credits of a transfer; see [Move.Transfer].
	Entries string `json:"entries,omitempty"`
	// At is when the operation was first asked for, by the clock of payhub.
	At time.Time `json:"at"`
	// Attempt is how often the system has refused this booking or release: a system that stores refusals under an idempotency key
	// needs another key then. Zero for everything else.
	Attempt int `json:"-"`
	// Description is where an adapter may keep the text of [ams.InstructionOf] during a call. It is not stored.
	Description string `json:"-"`
	// ProviderReceipt is the same for the number of [ams.ProviderReceiptOf].
	ProviderReceipt string `json:"-"`
	// Admitted is true for an operation of a payment with legs, which has no notes. Quoted is then the fee of the debit quote for a
	// hold and its booking, and Hold is the hold of a booking that is reversed.
	Admitted bool          `json:"-"`
	Quoted   money.Amount  `json:"-"`
	Hold     ams.Reference `json:"-"`
}

// Core is what an account system itself can do. The guard calls it; nobody else does.
type Core interface {
	// Do carries a move out, once per Reference however often it is asked. Done means that its effect is in the system's books,
	// from this attempt or an earlier one, and says when. Rejected means that no attempt with this Reference (and Attempt) has an
	// effect, now or later. A Release is asked for only of a hold that is in the books and was not booked.
	Do(ctx context.Context, move Move) ams.Outcome[time.Time]
	// Trace says whether the effect of a move is in the system's books, by the books alone. Of a hold: that there was one.
	Trace(ctx context.Context, move Move) ams.Outcome[bool]
	// LookupParty, Quote, Balance, Statement and Health are those of ams.System. A statement may name a booking by its hold, with
	// OperationHold: the guard knows what ended it.
	LookupParty(ctx context.Context, id ams.PartyID) ams.Outcome[ams.Party]
	Quote(ctx context.Context, request ams.QuoteRequest) ams.Outcome[ams.Quote]
	Balance(ctx context.Context, account ams.Account) ams.Outcome[ams.Balance]
	Statement(ctx context.Context, request ams.StatementRequest) ams.Outcome[ams.Statement]
	Health(ctx context.Context) error
	// Party is who an account belongs to, by the account.
	Party(ctx context.Context, account ams.Account) ams.Outcome[ams.Party]
	// Can says what the system and its core can do: PartialBook, Reverse, Fees, Loans, Disburses, Transfers, NativeHold,
	// HoldSurvivesFreeze, SerialWrites, NeedsReceipt and RequestTimeout are taken from it, the rest is the guard's.
	Can() ams.Capabilities
}

// Charger is a Core whose system debits charges of its own with a booking. It is optional.
type Charger interface {
	// Charged reads from the books what was charged for a booking or transfer that is there.
	Charged(ctx context.Context, booking Move) ams.Outcome[money.Amount]
}

// Validator is a Core whose accounts may be open for one direction only. It is optional.
type Validator interface {
	// PartyFor is Party with the standing that the account has for a movement.
	PartyFor(ctx context.Context, request ams.ValidateRequest) ams.Outcome[ams.Party]
}

// Guard is a Core with the rules of the contract around it. It implements ams.System and ams.HoldLister and is safe for
// concurrent use, also by several processes that share Notes.
type Guard struct {
	core  Core
	notes Notes
	now   func() time.Time
}

var (
	_ ams.System     = (*Guard)(nil)
	_ ams.HoldLister = (*Guard)(nil)
)

// New puts a guard around core. now is the clock that expiries are judged by; nil means time.Now.
func New(core Core, notes Notes, now func() time.Time) *Guard {
	if now == nil {
		now = time.Now
	}
	return &Guard{core: core, notes: notes, now: func() time.Time { return now().UTC().Truncate(time.Millisecond) }}
}

// Noted returns the move that was noted under a reference, as it was requested. It is an error if there is none.
func (g *Guard) Noted(ctx context.Context, reference ams.Reference) (Move, error) {
	move, err := g.intention(ctx, reference)
	if move == nil {
		return Move{}, cmp.Or(err, fmt.Errorf("there is no intent record of %s", reference))
	}
	return *move, err
}

// Capabilities are the core's own and what the guard adds: status, fences and visible expiry come from the notes.
func (g *Guard) Capabilities() ams.Capabilities {
	can := g.core.Can()
	can.StatusByReference, can.ReplaysDuplicates, can.Fences, can.ExpiryVisible = true, true, true, true
	return can
}

// Health asks the system, and the notes with it: without them nothing may be sent.
func (g *Guard) Health(ctx context.Context) error {
	if _, err := g.notes.Read(ctx, "health"); err != nil {
		return fmt.Errorf("intent records cannot be read: %w", err)
	}
	return g.core.Health(ctx)
}

// LookupParty asks the system.
func (g *Guard) LookupParty(ctx context.Context, id ams.PartyID) ams.Outcome[ams.Party] {
	return g.core.LookupParty(ctx, id)
}

// Balance asks the system.
func (g *Guard) Balance(ctx context.Context, account ams.Account) ams.Outcome[ams.Balance] {
	return g.core.Balance(ctx, account)
}

// mostLines bounds a page of a statement.
const mostLines = 1000

// Statement asks the system, for at most 1000 lines.
func (g *Guard) Statement(ctx context.Context, request ams.StatementRequest) ams.Outcome[ams.Statement] {
	if request.Limit == 0 {
		request.Limit = 100
	}
	if request.Limit < 0 || request.Limit > mostLines || request.After < 0 {
		return ams.Rejected[ams.Statement](ams.CodeInvalidRequest, "statement: limit %d after %d (at most %d lines, after a line number)", request.Limit, request.After, mostLines)
	}
	return then(g.core.Statement(ctx, request), func(page ams.Statement) ams.Outcome[ams.Statement] {
		for i, line := range page.Lines {
			if line.Operation != ams.OperationHold {
				continue
			}
			end, err := g.end(ctx, line.Reference)
			if err != nil {
				return ams.NotSent[ams.Statement](err)
			}
			if end != nil && end.Operation == ams.OperationBook { // a released hold that was a debit has its refund on a line of its own
				page.Lines[i].Operation, page.Lines[i].Reference = end.Operation, end.By
			}
		}
		return ams.Done(page)
	})
}

// Quote asks the system after a look at the account, so that its refusals are those of Validate.
func (g *Guard) Quote(ctx context.Context, request ams.QuoteRequest) ams.Outcome[ams.Quote] {
	if err := request.Reference.Check(); err != nil {
		return ams.Rejected[ams.Quote](ams.CodeInvalidRequest, "quote: %s", err)
	}
	party := g.usable(ctx, ams.ValidateRequest{Account: request.Account, Direction: request.Direction, Amount: request.Amount})
	return then(party, func(party ams.Party) ams.Outcome[ams.Quote] {
		return then(g.core.Quote(ctx, request), func(quote ams.Quote) ams.Outcome[ams.Quote] {
			quote.Details = cmp.Or(quote.Details, party.Details)
			return ams.Done(quote)
		})
	})
}

// Validate looks at the account and, for a debit, at what is available on it.
func (g *Guard) Validate(ctx context.Context, request ams.ValidateRequest) ams.Outcome[ams.Party] {
	return then(g.usable(ctx, request), func(party ams.Party) ams.Outcome[ams.Party] {
		if request.Direction != ams.DirectionDebit {
			return ams.Done(party)
		}
		return then(g.core.Balance(ctx, request.Account), func(b ams.Balance) ams.Outcome[ams.Party] {
			if b.Available.Minor < request.Amount.Minor {
				return ams.Rejected[ams.Party](ams.CodeInsufficientFunds, "account %q has %s available, %s is needed", request.Account, b.Available, request.Amount)
			}
			return ams.Done(party)
		})
	})
}

// usable says whether an account could take part in a movement, its funds aside.
func (g *Guard) usable(ctx context.Context, request ams.ValidateRequest) ams.Outcome[ams.Party] {
	if !request.Amount.IsPositive() {
		return ams.Rejected[ams.Party](ams.CodeInvalidRequest, "the amount %s is not a positive amount of a currency", request.Amount)
	}
	if request.Direction != ams.DirectionDebit && request.Direction != ams.DirectionCredit {
		return ams.Rejected[ams.Party](ams.CodeInvalidRequest, "direction %q is neither DEBIT nor CREDIT", request.Direction)
	}
	return then(g.party(ctx, request), func(party ams.Party) ams.Outcome[ams.Party] {
		if no := unusable(party, request.Amount.Currency); no != nil {
			return refused[ams.Party](*no)
		}
		return ams.Done(party)
	})
}

func (g *Guard) party(ctx context.Context, request ams.ValidateRequest) ams.Outcome[ams.Party] {
	if validator, ok := g.core.(Validator); ok {
		return validator.PartyFor(ctx, request)
	}
	return g.core.Party(ctx, request.Account)
}

func unusable(party ams.Party, currency money.Currency) *ams.Rejection {
	switch {
	case party.Standing == ams.StandingClosed:
		return no(ams.CodeAccountClosed, "account %q is closed", party.Account)
	case party.Standing == ams.StandingFrozen:
		return no(ams.CodeAccountFrozen, "account %q is frozen", party.Account)
	case party.Currency != currency:
		return no(ams.CodeCurrencyMismatch, "account %q is in %s, not %s", party.Account, party.Currency, currency)
	default:
		return nil
	}
}

func no(code ams.Code, reason string, args ...any) *ams.Rejection {
	return &ams.Rejection{Code: code, Reason: fmt.Sprintf(reason, args...)}
}

func refused[T any](r ams.Rejection) ams.Outcome[T] { return ams.Rejected[T](r.Code, "%s", r.Reason) }

// then goes on with the value of a Done outcome and passes every other kind on.
func then[T, R any](outcome ams.Outcome[T], next func(T) ams.Outcome[R]) ams.Outcome[R] {
	return ams.Match(outcome, next, refused[R], ams.Unknown[R], ams.NotSent[R])
}
