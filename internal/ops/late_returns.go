package ops

import (
	"context"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// AddLateReturns completes payments with the returns that were booked after they had left the engine. Their own journals lack those.
func (s *Store) AddLateReturns(ctx context.Context, transfers ...*Transfer) error {
	var ids []string
	for _, t := range transfers {
		if mayBeReturned(t) {
			ids = append(ids, t.TransactionID)
		}
	}
	returns, err := s.ReturnsOf(ctx, ids...)
	if err != nil {
		return err
	}
	for _, t := range transfers {
		if !mayBeReturned(t) || len(returns[t.TransactionID]) == 0 {
			continue
		}
		recorded := t.Payment.Status().Reason
		t.Payment = payment.WithReturnPayments(t.Payment, returns[t.TransactionID])
		if t.Reason == recorded {
			t.Reason = t.Payment.Status().Reason
		}
		t.Details.Returns = payment.ReturnLines(t.Payment)
		t.Details.Summary.noteReturned(t.Payment)
	}
	return nil
}

func mayBeReturned(t *Transfer) bool {
	return t.State == string(contract.Committed) && t.Payment != nil && payment.Returnable(t.Payment) != nil
}

// ReturnsOf finds the payments that book returns, oldest first, by the id of what was returned.
func (s *Store) ReturnsOf(ctx context.Context, ids ...string) (map[string][]*payment.Payment, error) {
	if len(ids) == 0 {
		return nil, nil
	}
	found := map[string][]*payment.Payment{}
	err := s.eachSequel(ctx, ids, func(p *payment.Payment) {
		if p.Terms.ReturnOf != "" {
			found[p.Terms.ReturnOf] = append(found[p.Terms.ReturnOf], p)
		}
	})
	return found, err
}

// eachSequel visits the payments with legs that name one of some other payments, oldest first.
func (s *Store) eachSequel(ctx context.Context, ids []string, visit func(*payment.Payment)) error {
	const isOthers = "(SELECT transaction_id FROM payments WHERE payments.instance_key = named.instance_key) <> name"
	query := "SELECT facts FROM payments WHERE instance_key" + s.amongResults(s.keysWithNames()+" WHERE "+isOthers) + " ORDER BY started_at"
	return s.each(ctx, query, []any{nameList(ids)}, func(r row) error {
		var known string
		err := r.Scan(&known)
		if p := readFacts([]byte(known)).Payment; p != nil {
			visit(p)
		}
		return err
	})
}
