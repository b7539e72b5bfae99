package scenario

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/internal/payment"
)

// system is a tenant's part of the shared ledger, as the executor sees it. It does not embed the ledger, because a promoted method
// would miss the tenant's prefix.
type system struct {
	ledger *ledger.Ledger
	places *places
	at     payment.Place
	prefix string
	// accounts are those of the tenant, by the hub's ids.
	accounts map[string]accountSpec
	// shows reports whether a lookup shows an attribute.
	shows func(attribute string) bool
}

func (r *run) systemAt(at payment.Place) ams.System {
	prefix := r.books.prefix(at.Tenant) + payment.QualifiedAccount(at.System, "")
	shows := func(attribute string) bool {
		return r.settings == nil || slices.Contains(shownAttributes(r.settings, at), attribute)
	}
	return system{r.books.ledger, r.places, at, prefix, r.Setup.Tenants[at.Tenant].Accounts, shows}
}

func shownAttributes(settings *config.Loaded, at payment.Place) []string {
	t := settings.Hub.Tenants[slices.Index(settings.TenantIDs(), at.Tenant)]
	for _, further := range t.AccountSystems {
		if further.ID == at.System {
			return further.Attributes
		}
	}
	return t.AccountSystem.Attributes
}

func (s system) attributes(a ams.Account) map[string]string {
	return maps.Clone(s.accounts[payment.QualifiedAccount(s.at.System, string(a))].Attributes)
}

// AccountAttributes implements ams.AttributeReader.
func (s system) AccountAttributes(_ context.Context, a ams.Account) ams.Outcome[map[string]string] {
	return ams.Done(s.attributes(a))
}

func (s system) details(a ams.Account) *ams.PartyDetails {
	shown := s.attributes(a)
	maps.DeleteFunc(shown, func(name, _ string) bool { return !s.shows(name) })
	return &ams.PartyDetails{Attributes: shown}
}

func (s system) account(a ams.Account) ams.Account { return ams.Account(s.prefix) + a }

func (s system) key(r ams.Reference) ams.Reference { return ams.Reference(s.prefix) + r }

// failure converts a mock's result that is not Done.
func failure[T any](r rail.Result) ams.Outcome[T] {
	switch r.State {
	case rail.Rejected:
		return ams.Rejected[T](ams.Code(r.Code), "the mock rejected it")
	case rail.NotSent:
		return ams.NotSent[T](errors.New(r.Reason))
	}
	return ams.Unknown[T](errors.New(r.Reason))
}

// send passes an operation through its mock.
func (s system) send(reference ams.Reference, execute func() ams.Outcome[ams.Receipt]) ams.Outcome[ams.Receipt] {
	var outcome ams.Outcome[ams.Receipt]
	result := s.places.send(s.places.operation(string(reference), func() { outcome = execute() }))
	if result.State != rail.Done {
		return failure[ams.Receipt](result)
	}
	receipt, done := outcome.Value()
	if !done {
		return outcome
	}
	receipt.Reference = reference
	return ams.Done(receipt)
}

// LookupParty implements ams.System.
func (s system) LookupParty(ctx context.Context, id ams.PartyID) ams.Outcome[ams.Party] {
	result := s.places.lookUp(func(l payment.Leg) bool {
		isHere := l.Tenant == s.at.Tenant && !l.OnRail()
		return isHere && l.Party.Type == id.Type && l.Party.ID == payment.QualifiedAccount(s.at.System, id.Identifier)
	})
	if result.State != rail.Done {
		return failure[ams.Party](result)
	}
	id.Identifier = s.prefix + id.Identifier
	return s.withoutPrefix(s.ledger.LookupParty(ctx, id))
}

// Validate implements ams.System.
func (s system) Validate(ctx context.Context, r ams.ValidateRequest) ams.Outcome[ams.Party] {
	r.Account = s.account(r.Account)
	return s.withoutPrefix(s.ledger.Validate(ctx, r))
}

func (s system) withoutPrefix(outcome ams.Outcome[ams.Party]) ams.Outcome[ams.Party] {
	party, found := outcome.Value()
	if !found {
		return outcome
	}
	party.Account = ams.Account(strings.TrimPrefix(string(party.Account), s.prefix))
	party.Details = s.details(party.Account)
	return ams.Done(party)
}

// Quote implements ams.System.
func (s system) Quote(ctx context.Context, r ams.QuoteRequest) ams.Outcome[ams.Quote] {
	details := s.details(r.Account)
	r.Reference, r.Account = s.key(r.Reference), s.account(r.Account)
	outcome := s.ledger.Quote(ctx, r)
	quote, quoted := outcome.Value()
	if !quoted {
		return outcome
	}
	quote.Details = details
	return ams.Done(quote)
}

// Hold implements ams.System. Like the other operations it outlives ctx, because a later step may execute it.
func (s system) Hold(ctx context.Context, r ams.HoldRequest) ams.Outcome[ams.Receipt] {
	return s.send(r.Reference, func() ams.Outcome[ams.Receipt] {
		r.Reference, r.Account = s.key(r.Reference), s.account(r.Account)
		return s.ledger.Hold(context.WithoutCancel(ctx), r)
	})
}

// Book implements ams.System.
func (s system) Book(ctx context.Context, r ams.BookRequest) ams.Outcome[ams.Receipt] {
	return s.send(r.Reference, func() ams.Outcome[ams.Receipt] {
		r.Reference, r.Hold = s.key(r.Reference), s.key(r.Hold)
		return s.ledger.Book(context.WithoutCancel(ctx), r)
	})
}

// Release implements ams.System.
func (s system) Release(ctx context.Context, r ams.ReleaseRequest) ams.Outcome[ams.Receipt] {
	return s.send(r.Reference, func() ams.Outcome[ams.Receipt] {
		r.Reference, r.Hold = s.key(r.Reference), s.key(r.Hold)
		return s.ledger.Release(context.WithoutCancel(ctx), r)
	})
}

// Credit implements ams.System.
func (s system) Credit(ctx context.Context, r ams.CreditRequest) ams.Outcome[ams.Receipt] {
	return s.send(r.Reference, func() ams.Outcome[ams.Receipt] {
		r.Reference, r.Account = s.key(r.Reference), s.account(r.Account)
		return s.ledger.Credit(context.WithoutCancel(ctx), r)
	})
}

// Reverse implements ams.System.
func (s system) Reverse(ctx context.Context, r ams.ReverseRequest) ams.Outcome[ams.Receipt] {
	return s.send(r.Reference, func() ams.Outcome[ams.Receipt] {
		r.Reference, r.Original = s.key(r.Reference), s.key(r.Original)
		return s.ledger.Reverse(context.WithoutCancel(ctx), r)
	})
}

// Transfer implements ams.Transferer.
func (s system) Transfer(ctx context.Context, r ams.TransferRequest) ams.Outcome[ams.Receipt] {
	prefixed := func(entries []ams.TransferEntry) (all []ams.TransferEntry) {
		for _, e := range entries {
			all = append(all, ams.TransferEntry{Account: s.account(e.Account), Amount: e.Amount})
		}
		return all
	}
	return s.send(r.Reference, func() ams.Outcome[ams.Receipt] {
		r = ams.TransferRequest{Reference: s.key(r.Reference), Debits: prefixed(r.Debits), Credits: prefixed(r.Credits)}
		return s.ledger.Transfer(context.WithoutCancel(ctx), r)
	})
}

// Status implements ams.System.
func (s system) Status(ctx context.Context, reference ams.Reference) ams.Outcome[ams.Status] {
	switch mocked := s.places.query(string(reference)); mocked.State {
	case rail.Rejected:
		return ams.Done(ams.Status{Reference: reference, State: ams.StateRejected, Rejection: ams.Rejection{Code: ams.Code(mocked.Code)}})
	case rail.Unknown:
		return failure[ams.Status](mocked)
	}
	outcome := s.ledger.Status(ctx, s.key(reference))
	status, known := outcome.Value()
	if !known {
		return outcome
	}
	status.Reference = reference
	return ams.Done(status)
}

// Balance implements ams.System.
func (s system) Balance(ctx context.Context, account ams.Account) ams.Outcome[ams.Balance] {
	outcome := s.ledger.Balance(ctx, s.account(account))
	balance, found := outcome.Value()
	if !found {
		return outcome
	}
	balance.Account = account
	return ams.Done(balance)
}

// Statement implements ams.System. Only a reconciliation reads statements, and a case runs none.
func (system) Statement(context.Context, ams.StatementRequest) ams.Outcome[ams.Statement] {
	return ams.Rejected[ams.Statement](ams.CodeUnsupported, "a scenario has no statements")
}

// Health implements ams.System.
func (s system) Health(ctx context.Context) error { return s.ledger.Health(ctx) }

// Capabilities implements ams.System.
func (s system) Capabilities() ams.Capabilities { return s.ledger.Capabilities() }
