package gsma

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	api "github.com/payhub/payhub/connectors/gsma"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk/limit"
	"github.com/payhub/payhub/internal/wire"
)

// Statement implements rail.StatementReader.
func (r *Rail) Statement(ctx context.Context, from, to time.Time) (rail.Statement, error) {
	var statement rail.Statement
	last := to.Add(-time.Millisecond) // toDateTime is part of the period
	pages := map[string]bool{}
	for offset := 0; ; {
		entries, err := r.client.StatementEntries(limit.Patient(ctx), r.own, from, last, offset)
		if err != nil { // it may name an address
			return statement, errors.New(explain("the provider does not return the account's statement entries", err))
		}
		if len(entries) == 0 {
			return statement, nil
		}
		if pages[entries[0].Reference] {
			return statement, errors.New("the provider ignores the offset of the statement's pages")
		}
		pages[entries[0].Reference] = true
		for _, e := range entries {
			movement, moved, err := r.movement(e)
			if err != nil {
				return statement, fmt.Errorf("the statement entry %.40q: %w", e.Reference, err)
			}
			if moved {
				statement.Movements = append(statement.Movements, movement)
			}
		}
		offset += len(entries)
	}
}

// movement takes every entry as a payment. The display types are the provider's own, so an entry that is none becomes a break.
func (r *Rail) movement(e api.StatementEntry) (m rail.Movement, moved bool, err error) {
	switch e.Status {
	case api.Completed:
	case api.Pending, api.Failed, "declined":
		return m, false, nil
	case "reversed": // the original has moved money, and its reversal is an entry of its own
	default:
		return m, false, fmt.Errorf("its status %.32q is not listed", e.Status)
	}
	amount, err := wire.Amount(json.Number(e.Amount), e.Currency)
	if err != nil {
		return m, false, err
	}
	debits, credits := e.Sides(r.own)
	if debits == credits {
		return m, false, errors.New("the rail's account is not exactly one of its parties")
	}
	if debits {
		amount = amount.Neg()
	}
	return rail.Movement{Kind: rail.MovementPayment, Reference: e.Requesting, ProviderReference: e.Reference, Amount: amount}, true, nil
}
