package http

import (
	"context"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/guard"
)

// NewCreditOnly returns an account system with [ams.Capabilities.CreditOnly]. Its adapter keeps no state, and Options.Notes is not used.
func NewCreditOnly(options Options) (ams.System, error) {
	options.Notes = guard.NewMemory() // The guard serves only the reads, which write no notes.
	c, err := newCore(options)
	if err != nil {
		return nil, err
	}
	return creditOnly{System: guard.New(c, options.Notes, options.Now), core: c}, nil
}

// creditOnly sends each credit as it comes. The guard's writes would query and repeat it.
type creditOnly struct {
	ams.System
	core *core
}

// Capabilities implements ams.System.
func (s creditOnly) Capabilities() ams.Capabilities {
	return ams.Capabilities{CreditOnly: true, NeedsReceipt: s.core.NeedsReceipt, RequestTimeout: s.core.Timeout}
}

// Credit implements ams.System.
func (s creditOnly) Credit(ctx context.Context, r ams.CreditRequest) ams.Outcome[ams.Receipt] {
	done := func(time.Time) ams.Outcome[ams.Receipt] {
		// The receipt has no time, which would only serve to recognize the replay of an earlier request.
		return ams.Done(ams.Receipt{Reference: r.Reference, Operation: ams.OperationCredit, Account: r.Account, Amount: r.Amount})
	}
	rejected := func(no ams.Rejection) ams.Outcome[ams.Receipt] {
		if no.Code == ams.CodeReferenceConflict { // An earlier request has arrived, and may have been posted.
			return ams.Unknown[ams.Receipt](no)
		}
		return ams.Rejected[ams.Receipt](no.Code, "%s", no.Reason)
	}
	move := guard.Move{Operation: ams.OperationCredit, Reference: r.Reference, Account: r.Account, Amount: r.Amount}
	return ams.Match(s.core.Do(ctx, move), done, rejected, ams.Unknown[ams.Receipt], ams.NotSent[ams.Receipt])
}

func unsupported[T any]() ams.Outcome[T] {
	return ams.Rejected[T](ams.CodeUnsupported, "the account system takes only credits")
}

// Validate implements ams.System.
func (s creditOnly) Validate(ctx context.Context, r ams.ValidateRequest) ams.Outcome[ams.Party] {
	if r.Direction == ams.DirectionDebit {
		return unsupported[ams.Party]()
	}
	return s.System.Validate(ctx, r)
}

// Hold implements ams.System.
func (creditOnly) Hold(context.Context, ams.HoldRequest) ams.Outcome[ams.Receipt] {
	return unsupported[ams.Receipt]()
}

// Book implements ams.System.
func (creditOnly) Book(context.Context, ams.BookRequest) ams.Outcome[ams.Receipt] {
	return unsupported[ams.Receipt]()
}

// Release implements ams.System.
func (creditOnly) Release(context.Context, ams.ReleaseRequest) ams.Outcome[ams.Receipt] {
	return unsupported[ams.Receipt]()
}

// Reverse implements ams.System.
func (creditOnly) Reverse(context.Context, ams.ReverseRequest) ams.Outcome[ams.Receipt] {
	return unsupported[ams.Receipt]()
}

// Status implements ams.System.
func (creditOnly) Status(context.Context, ams.Reference) ams.Outcome[ams.Status] {
	return unsupported[ams.Status]()
}

// Balance implements ams.System.
func (creditOnly) Balance(context.Context, ams.Account) ams.Outcome[ams.Balance] {
	return unsupported[ams.Balance]()
}

// Statement implements ams.System.
func (creditOnly) Statement(context.Context, ams.StatementRequest) ams.Outcome[ams.Statement] {
	return unsupported[ams.Statement]()
}
