package amstest

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/ams"
)

// Renamed is a System whose accounts, aliases and references all carry a prefix at the real one: so that the kit, which uses the
// same few names in every row, can run on a system that keeps what it has seen. Rows that need a fault between the adapter and
// its system see the real names.
type Renamed struct {
	System ams.System
	Prefix string
}

var (
	_ ams.System     = Renamed{}
	_ ams.HoldLister = Renamed{}
)

// Account is the real name of an account.
func (r Renamed) Account(name ams.Account) ams.Account {
	if name == "" {
		return ""
	}
	return ams.Account(r.Prefix) + name
}

// Alias is the real form of an alias.
func (r Renamed) Alias(id ams.PartyID) ams.PartyID {
	id.Identifier = r.Prefix + id.Identifier
	return id
}

func (r Renamed) reference(name ams.Reference) ams.Reference {
	if name == "" || len(name) > ams.MaxReference {
		return name // refused under either name
	}
	return ams.Reference(r.Prefix) + name
}

func (r Renamed) plain(name ams.Reference) ams.Reference {
	return ams.Reference(strings.TrimPrefix(string(name), r.Prefix))
}

func (r Renamed) shown(name ams.Account) ams.Account {
	return ams.Account(strings.TrimPrefix(string(name), r.Prefix))
}

// renamed gives an outcome with its names changed back.
func renamed[T any](outcome ams.Outcome[T], back func(*T)) ams.Outcome[T] {
	value, done := outcome.Value()
	if !done {
		return outcome
	}
	back(&value)
	return ams.Done(value)
}

func (r Renamed) receipt(outcome ams.Outcome[ams.Receipt]) ams.Outcome[ams.Receipt] {
	return renamed(outcome, r.back)
}

func (r Renamed) back(receipt *ams.Receipt) {
	receipt.Reference, receipt.Account = r.plain(receipt.Reference), r.shown(receipt.Account)
}

func (r Renamed) party(outcome ams.Outcome[ams.Party]) ams.Outcome[ams.Party] {
	return renamed(outcome, func(p *ams.Party) { p.Account = r.shown(p.Account) })
}

// LookupParty looks a party up.
func (r Renamed) LookupParty(ctx context.Context, id ams.PartyID) ams.Outcome[ams.Party] {
	return r.party(r.System.LookupParty(ctx, r.Alias(id)))
}

// Validate validates.
func (r Renamed) Validate(ctx context.Context, request ams.ValidateRequest) ams.Outcome[ams.Party] {
	request.Account = r.Account(request.Account)
	return r.party(r.System.Validate(ctx, request))
}

// Quote quotes.
func (r Renamed) Quote(ctx context.Context, request ams.QuoteRequest) ams.Outcome[ams.Quote] {
	request.Account, request.Reference = r.Account(request.Account), r.reference(request.Reference)
	return renamed(r.System.Quote(ctx, request), func(q *ams.Quote) { q.Reference = r.plain(q.Reference) })
}

// Hold holds.
func (r Renamed) Hold(ctx context.Context, request ams.HoldRequest) ams.Outcome[ams.Receipt] {
	request.Account, request.Reference = r.Account(request.Account), r.reference(request.Reference)
	return r.receipt(r.System.Hold(ctx, request))
}

// Book books.
func (r Renamed) Book(ctx context.Context, request ams.BookRequest) ams.Outcome[ams.Receipt] {
	request.Reference, request.Hold = r.reference(request.Reference), r.reference(request.Hold)
	return r.receipt(r.System.Book(ctx, request))
}

// Release releases.
func (r Renamed) Release(ctx context.Context, request ams.ReleaseRequest) ams.Outcome[ams.Receipt] {
	request.Reference, request.Hold = r.reference(request.Reference), r.reference(request.Hold)
	return r.receipt(r.System.Release(ctx, request))
}

// Credit credits.
func (r Renamed) Credit(ctx context.Context, request ams.CreditRequest) ams.Outcome[ams.Receipt] {
	request.Account, request.Reference = r.Account(request.Account), r.reference(request.Reference)
	return r.receipt(r.System.Credit(ctx, request))
}

// Reverse reverses.
func (r Renamed) Reverse(ctx context.Context, request ams.ReverseRequest) ams.Outcome[ams.Receipt] {
	request.Reference, request.Original = r.reference(request.Reference), r.reference(request.Original)
	return r.receipt(r.System.Reverse(ctx, request))
}

// Status asks for a status.
func (r Renamed) Status(ctx context.Context, reference ams.Reference) ams.Outcome[ams.Status] {
	return renamed(r.System.Status(ctx, r.reference(reference)), func(s *ams.Status) {
		s.Reference, s.By = r.plain(s.Reference), r.plain(s.By)
		r.back(&s.Receipt)
	})
}

// Balance asks for a balance.
func (r Renamed) Balance(ctx context.Context, account ams.Account) ams.Outcome[ams.Balance] {
	return renamed(r.System.Balance(ctx, r.Account(account)), func(b *ams.Balance) { b.Account = r.shown(b.Account) })
}

// Statement asks for a statement.
func (r Renamed) Statement(ctx context.Context, request ams.StatementRequest) ams.Outcome[ams.Statement] {
	request.Account = r.Account(request.Account)
	return renamed(r.System.Statement(ctx, request), func(s *ams.Statement) {
		s.Account = r.shown(s.Account)
		for i := range s.Lines {
			s.Lines[i].Reference = r.plain(s.Lines[i].Reference)
		}
	})
}

// HeldBefore lists the holds under the prefix. The system's other accounts may make the search incomplete, which is ignored.
func (r Renamed) HeldBefore(ctx context.Context, before time.Time, limit int) ams.Outcome[[]ams.HeldAmount] {
	lister, able := r.System.(ams.HoldLister)
	if !able {
		return ams.Rejected[[]ams.HeldAmount](ams.CodeUnsupported, "the account system cannot list its holds")
	}
	listed := lister.HeldBefore(ctx, before, limit)
	if incomplete, ok := errors.AsType[*ams.IncompleteHolds](listed.Err()); ok {
		listed = ams.Done(incomplete.Found)
	}
	return renamed(listed, func(all *[]ams.HeldAmount) {
		kept := (*all)[:0]
		for _, hold := range *all {
			if strings.HasPrefix(string(hold.Reference), r.Prefix) {
				hold.Reference, hold.Account = r.plain(hold.Reference), r.shown(hold.Account)
				kept = append(kept, hold)
			}
		}
		*all = kept
	})
}

// Health asks for the health.
func (r Renamed) Health(ctx context.Context) error { return r.System.Health(ctx) }

// Capabilities are those of the system.
func (r Renamed) Capabilities() ams.Capabilities { return r.System.Capabilities() }
