package http

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/rail/internal/scalar"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/platform/retry"
	"github.com/payhub/payhub/internal/wire"
)

// statementPage is the contract's Statement.
type statementPage struct {
	Movements        []movement
	Opening, Closing *decimal
	Next             scalar.Text
}

// movement is the contract's Movement.
type movement struct {
	Kind                                   rail.MovementKind
	Reference, ProviderReference, Original scalar.Text
	Amount                                 decimal
}

func (m movement) parse() (rail.Movement, error) {
	amount, err := m.Amount.parse()
	return rail.Movement{
		Kind: m.Kind, Reference: rail.ExpandReference(string(m.Reference)), ProviderReference: string(m.ProviderReference),
		Original: rail.ExpandReference(string(m.Original)), Amount: amount,
	}, err
}

// Statement implements rail.StatementReader.
func (r *Rail) Statement(ctx context.Context, from, to time.Time) (rail.Statement, error) {
	var all rail.Statement
	query := url.Values{"from": {from.UTC().Format(time.RFC3339)}, "to": {to.UTC().Format(time.RFC3339)}}
	cursors := map[scalar.Text]bool{}
	for {
		page, err := r.readPage(ctx, query)
		if err != nil {
			return all, err
		}
		if err := page.addTo(&all); err != nil {
			return all, fmt.Errorf("GET /statement: %w", err)
		}
		if page.Next == "" {
			return all, nil
		}
		if cursors[page.Next] {
			return all, errors.New("GET /statement returned the same next twice")
		}
		cursors[page.Next] = true
		query.Set("after", string(page.Next))
	}
}

// A page is requested again after a pause that doubles, or a long statement of an unreliable provider would hardly ever be read whole.
var pageBackoff = retry.Backoff{Min: 250 * time.Millisecond, StopAt: 2 * time.Second}

func (r *Rail) readPage(ctx context.Context, query url.Values) (_ statementPage, err error) {
	for range pageBackoff.Attempts(ctx) {
		var page statementPage
		failed := r.call(ctx, "GET /statement", wire.Request{Method: http.MethodGet, URL: "/statement?" + query.Encode()}, &page)
		if failed == nil {
			return page, nil
		}
		err = errors.New(failed.reason)
	}
	return statementPage{}, err
}

func (p statementPage) addTo(all *rail.Statement) error {
	if p.Movements == nil { // the response of a catch-all route is not an empty statement
		return errors.New("the response has no list of movements")
	}
	for _, m := range p.Movements {
		parsed, err := m.parse()
		if err != nil {
			return fmt.Errorf("movement %d: %w", len(all.Movements)+1, err)
		}
		all.Movements = append(all.Movements, parsed)
	}
	opening, openingErr := p.Opening.parse()
	closing, closingErr := p.Closing.parse()
	all.Opening, all.Closing = cmp.Or(all.Opening, opening), cmp.Or(closing, all.Closing)
	return cmp.Or(openingErr, closingErr)
}

// parse returns the zero value for nil.
func (d *decimal) parse() (money.Amount, error) {
	if d == nil {
		return money.Amount{}, nil
	}
	return wire.Amount(d.Amount, d.Currency)
}
