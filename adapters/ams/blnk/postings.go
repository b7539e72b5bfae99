package blnk

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"github.com/payhub/payhub/adapters/ams"
)

// Postings implements ams.PostingLister.
func (c *core) Postings(ctx context.Context, from, to time.Time, visit func(ams.Posting) error) error {
	conditions := []condition{
		is("status", statusApplied),
		{Field: "created_at", Operator: "gte", Value: from.UTC().Format(time.RFC3339)},
		{Field: "created_at", Operator: "lt", Value: to.Add(time.Second).UTC().Format(time.RFC3339)},
	}
	return pages(ctx, c, conditions, func(page []transaction) error {
		holds, err := c.parents(ctx, page)
		if err != nil {
			return err
		}
		for _, t := range page {
			if t.Meta.Payhub == "" || t.Meta.Payhub == fenced || t.CreatedAt.Before(from) || !t.CreatedAt.Before(to) {
				continue
			}
			p, err := c.posting(ctx, t, holds)
			if err != nil {
				return fmt.Errorf("blnk's transaction %s: %w", t.ID, err)
			}
			if err := visit(p); err != nil {
				return err
			}
		}
		return nil
	})
}

// parents returns the references of the holds that the transactions commit, by transaction id.
func (c *core) parents(ctx context.Context, page []transaction) (map[string]string, error) {
	ids := condition{Field: "transaction_id", Operator: "in"}
	for _, t := range page {
		if t.Parent != "" && t.Meta.Payhub == string(ams.OperationHold) {
			ids.Values = append(ids.Values, t.Parent)
		}
	}
	if len(ids.Values) == 0 {
		return nil, nil
	}
	holds, err := filter[transaction](ctx, c, "transactions", query{Filters: []condition{ids}, Limit: pageSize})
	references := map[string]string{}
	for _, hold := range holds {
		references[hold.ID] = hold.Reference
	}
	return references, err
}

func (c *core) posting(ctx context.Context, t transaction, holds map[string]string) (p ams.Posting, err error) {
	p = ams.Posting{ID: t.ID, Reference: ams.Reference(t.Reference), Operation: ams.Operation(t.Meta.Payhub), Account: ams.Account(t.Destination), At: t.CreatedAt}
	if p.Amount, err = c.amount(t); err != nil {
		return p, err
	}
	debit := false
	switch p.Operation {
	case ams.OperationHold: // a commit inherits the metadata of its hold
		if holds[t.Parent] == "" {
			return p, errors.New("it commits a hold and does not name it (older versions of Blnk do not)")
		}
		p.Operation, p.Reference, debit = ams.OperationBook, ams.Reference(holds[t.Parent]), true
	case ams.OperationReverse:
		source, _, err := ask[struct {
			Indicator string `json:"indicator"`
		}](ctx, c, http.MethodGet, "/balances/"+url.PathEscape(t.Source), nil)
		if err != nil {
			return p, err
		}
		debit = source.Indicator != c.options.Clearing && t.Source != c.options.Clearing
	}
	if debit {
		p.Account, p.Amount = ams.Account(t.Source), p.Amount.Neg()
	}
	return p, nil
}
