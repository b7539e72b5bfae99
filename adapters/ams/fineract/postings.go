package fineract

import (
	"context"
	"fmt"
	"regexp"
	"strconv"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/wire"
)

// Postings implements ams.PostingLister for savings accounts. Fineract has no list across accounts, so this costs one request for each.
func (c *core) Postings(ctx context.Context, from, to time.Time, visit func(ams.Posting) error) error {
	return c.eachAccount(ctx, func(account savings) error { return c.postingsOf(ctx, account, from, to, visit) })
}

func (c *core) postingsOf(ctx context.Context, account savings, from, to time.Time, visit func(ams.Posting) error) error {
	dayOf := func(t transaction) time.Time {
		return time.Date(t.Date.Year(), t.Date.Month(), t.Date.Day(), 0, 0, 0, 0, c.options.Zone)
	}
	read := c.history(ctx, account, search{
		types: []int{typeDeposit, typeWithdrawal}, from: from.In(c.options.Zone), to: to.In(c.options.Zone),
		keep: func(t transaction) bool {
			return !t.Reversed && dayOf(t).Before(to) && dayOf(t).AddDate(0, 0, 1).After(from)
		},
	})
	found, ok := read.Value()
	if !ok {
		return read.Err()
	}
	for _, t := range found {
		p := ams.Posting{ID: strconv.FormatInt(t.ID, 10), Account: ams.Account(account.ExternalID), At: dayOf(t)}
		if p.Operation, p.Reference = remarked(t.Note); !ourReference.MatchString(string(p.Reference)) {
			continue // a teller's note may well say "credit for rent"
		}
		var err error
		if p.Amount, err = wire.Amount(t.Amount, account.Currency.Code); err != nil {
			return fmt.Errorf("fineract's transaction %d: %w", t.ID, err)
		}
		if t.Type.ID == typeWithdrawal {
			p.Amount = p.Amount.Neg()
		}
		if err := visit(p); err != nil {
			return err
		}
	}
	return nil
}

// ourReference matches a payment's id followed by an operation.
var ourReference = regexp.MustCompile(`^\S+:[a-z]\S*$`)
