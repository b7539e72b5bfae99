package work

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// ExceptionQueue executes a decision about a message once for each ActionID. Its error is [sdk.ErrNotFound] if the message has gone.
type ExceptionQueue interface {
	Decide(ctx context.Context, key string, d contract.InboxDecision) (got string, settled bool, err error)
}

// dismissSettled dismisses the hub's own exceptions whose cause has gone. An exception is a stored message, so unlike other items it
// does not go by itself. Each condition needs a fact that settles the exception, so a store that lags dismisses nothing too early.
func dismissSettled(ctx context.Context, d Dependencies) (failures error) {
	if d.Exceptions == nil {
		return nil
	}
	names := slices.Sorted(maps.Keys(ownExceptions))
	for page := firstPage(scanSize); ; {
		rows, err := ops.NewOpenWork(d.Store).ExceptionRows(ctx, page, names...)
		for _, r := range rows {
			if err := dismissIfSettled(ctx, d, r.Row); failures == nil {
				failures = err
			}
			page.At, page.Seq = r.At, r.Seq
		}
		if err != nil || len(rows) < scanSize {
			return errors.Join(failures, err)
		}
	}
}

func dismissIfSettled(ctx context.Context, d Dependencies, m ops.Inbound) error {
	isSettled := ownExceptions[m.Name]
	if isSettled == nil && m.Name != startFailed {
		return nil
	}
	s, err := findSubject(ctx, d.Store, paymentOf(m))
	if s == nil || err != nil {
		return err
	}
	if m.Name == startFailed && wasPaidAgain(*s) || isSettled != nil && isSettled(s.Lineage) {
		_, _, err = d.Exceptions.Decide(ctx, m.Key, contract.InboxDecision{
			Action: contract.InboxDismiss, By: "payhub", Note: "its payment has been settled", ActionID: "settled-" + m.Key,
		})
	}
	if errors.Is(err, ops.ErrNotFound) || errors.Is(err, sdk.ErrNotFound) {
		return nil
	}
	return err
}

// isReturned reports whether all that a payment has moved on its rail is booked as returned, so that nothing is left to get back.
// A return whose money has been taken back does not count.
func isReturned(l *lineage.Lineage) bool {
	p := l.Standing()
	o := payment.Returnable(p)
	if o == nil || p.Status().State != contract.Committed {
		return false
	}
	if o.Kind == payment.Collect {
		return payment.Returned(p) == p.Leg(payment.PayerLeg).Amount
	}
	return payment.ReturnedInFull(p)
}

// isTakenBack reports whether the books say that a second credit has brought nothing. A reversal with a row does not say that, because
// the first credit of that money still stands.
func isTakenBack(l *lineage.Lineage) bool {
	return payment.Returnable(l.Payment) != nil && !l.Moved().IsPositive()
}

// isContradictionSettled reports whether the place has confirmed the operation after all, or its money has gone back. An operator's
// decision alone ends the doubt, but leaves a posting in the books that the place denies.
func isContradictionSettled(l *lineage.Lineage) bool {
	p := l.Payment
	if p.Remainder.Contradicted == "" || p.Contradiction() != nil {
		return false
	}
	o := p.Operation(p.Remainder.Contradicted)
	isConfirmed := o != nil && o.State == payment.Done && !o.ByOperator
	return isConfirmed || isReturned(l)
}
