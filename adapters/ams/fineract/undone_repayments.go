package fineract

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/internal/payment/amscall"
)

// Fineract has no conditional undo of a disbursement, and a batch can undo only a loan that has an external id. So a repayment can
// arrive between payhub's check and its undo, which then reverses it. This file finds such a repayment from the books alone.

const (
	typeDisbursement = 1
	loanHistoryPage  = 200
	// causeUndoneRepayment begins the system code that names the repayments, because a status shows no other part of an error.
	causeUndoneRepayment = "loan.undo.reversed.repayment."
	// maxNamedRepayments keeps that code within its length.
	maxNamedRepayments = 4
)

// loanHistoryEntry is a transaction in the only list that includes those which an undo has reversed.
type loanHistoryEntry struct {
	ID         int64       `json:"id"`
	Type       enumeration `json:"type"`
	Adjusted   bool        `json:"manuallyReversed"`
	ReversedOn day         `json:"reversedOnDate"`
	Relations  []struct {
		To   int64  `json:"toLoanTransaction"`
		Type string `json:"relationType"`
	} `json:"transactionRelations"`
}

// loanHistory lists all transactions of a loan, in the order of their ids.
func (c *core) loanHistory(ctx context.Context, l loan) (history []loanHistoryEntry, err error) {
	type page struct {
		Content []loanHistoryEntry `json:"content"`
		Last    bool               `json:"last"`
	}
	for number := 0; ; number++ {
		read := ask[page](ctx, c, fmt.Sprintf("%s?sort=id&size=%d&page=%d", l.transactions(), loanHistoryPage, number))
		p, ok := read.Value()
		if !ok {
			return nil, read.Err()
		}
		history = append(history, p.Content...)
		if p.Last || len(p.Content) == 0 {
			return history, nil
		}
	}
}

// undoneRepayments returns the ids of the transactions that were reversed together with the disbursement that a history begins with.
// It omits those that staff have reversed, and those that Fineract has replaced by a copy, as it does after a backdated repayment.
func undoneRepayments(history []loanHistoryEntry) (ids []string) {
	replaced := map[int64]bool{}
	for _, t := range history {
		for _, relation := range t.Relations {
			if relation.Type == "REPLAYED" {
				replaced[relation.To] = true
			}
		}
	}
	for _, t := range history[1:] {
		switch {
		case t.Type.ID == typeDisbursement: // The rest belongs to a later payment.
			return ids
		case t.ReversedOn.IsZero(), t.Adjusted, replaced[t.ID], slices.Contains(undoable, t.Type.ID):
		default:
			ids = append(ids, strconv.FormatInt(t.ID, 10))
		}
	}
	return ids
}

// checkUndo returns an error unless the undo of a disbursement has provably reversed no repayment.
func (c *core) checkUndo(ctx context.Context, l loan, disbursement int64) error {
	history, err := c.loanHistory(ctx, l)
	if err != nil {
		return fmt.Errorf("loan %s is undone, and its repayments cannot be checked: %w", l.Number, err)
	}
	start := slices.IndexFunc(history, func(t loanHistoryEntry) bool { return t.ID == disbursement })
	if start < 0 {
		return fmt.Errorf("loan %s is undone, and its transactions lack the disbursement %d", l.Number, disbursement)
	}
	ids := undoneRepayments(history[start:])
	if len(ids) == 0 {
		return nil
	}
	cause := causeUndoneRepayment + strings.Join(ids[:min(len(ids), maxNamedRepayments)], ".")
	if len(ids) > maxNamedRepayments {
		cause += ".and.more"
	}
	text := fmt.Sprintf("undoing the disbursement of loan %s has reversed its transactions %s", l.Number, strings.Join(ids, ", "))
	return fmt.Errorf("%w: %s", amscall.ErrOtherEffect, ams.WithSystemCode(text, cause))
}
