package starts

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/records/archive"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// ErrExpired means that a take-back may be due, and that the retention has deleted a payment without which it cannot be made.
var ErrExpired = errors.New("operations.retention has deleted it, so the hub cannot take a grant's money back")

// TakeBacks gives the money of named grants back to the accounts that have paid it. It keeps no state, so any node may repeat any call.
type TakeBacks struct {
	Client  *sdk.Client
	Refunds *refund.Service
	Counter Counter
	// Archive may be nil.
	Archive *archive.Archive
}

// After starts the corrections that are due, now that a payment which [payment.ConcernsGrants] is final. They cannot fail, so it does
// not wait for them. It also lists the failure of a hook's start in its parent.
func (t TakeBacks) After(ctx context.Context, p *payment.Payment) error {
	isAborted := p.History.Final == contract.Aborted
	if isAborted {
		if err := t.Counter.DropAborted(ctx, p); err != nil {
			return err
		}
	}
	name := p.Terms.Parent
	if name == nil {
		name = payment.AsParent(p)
	}
	book, err := t.Refunds.OfParent(ctx, name)
	if errors.Is(err, refund.ErrNoLegs) { // The retention has deleted it, and with it the list of its starts.
		if p.Status().State != contract.Committed {
			return nil
		}
		return fmt.Errorf("the payment %s: %w", name.ID, ErrExpired)
	}
	if err != nil || len(book.Original.Flow.Granted) == 0 {
		return err
	}
	if p.Terms.Granted().IsByHook() && (isAborted || p.History.Reopened > 0) {
		id := fmt.Sprint(p.Terms.TransactionID, " ", p.History.Reopened)
		if err := book.NoteAttempt(ctx, id, payment.AttemptOf(p)); err != nil {
			return err
		}
	}
	if p.Terms.ReturnOf == name.ID && book.Original.Terms.PayeeRail != "" { // A payout records a booking only after that has started.
		book.Original = payment.WithReturnPayments(book.Original, []*payment.Payment{p})
	}
	parent, err := book.Lineage(ctx)
	if err != nil {
		return err
	}
	for _, start := range parent.Payment.Flow.Granted {
		if due := parent.DueBack(start); due > 0 {
			err = errors.Join(err, t.takeBack(ctx, start.TenantIn(parent.Payment), start, due))
		}
	}
	if err == nil && parent.Payment.Status().State == contract.Aborted {
		err = t.freeLimits(ctx, parent.Payment)
	}
	if err != nil {
		return err
	}
	return t.checkKept(ctx, parent)
}

// checkKept returns ErrExpired if a start is due back whose payment may have been deleted before its parent.
func (t TakeBacks) checkKept(ctx context.Context, parent *lineage.Lineage) error {
	accepted := time.UnixMilli(parent.Payment.History.CreatedAt())
	if !t.Archive.IsOnlyRecord(accepted) || t.Archive.Keeps(accepted) {
		return nil
	}
	for _, start := range parent.Payment.Flow.Granted {
		switch book, err := t.find(ctx, start.TenantIn(parent.Payment), start); {
		case err != nil:
			return err
		case book == nil && parent.DueBack(start) > 0:
			return fmt.Errorf("the payment %s of the grant %s: %w", start.TransactionID, start.Grant, ErrExpired)
		}
	}
	return nil
}

// freeLimits gives the grants' limits back what an ABORTED parent has used. Like a payer's limit, they go on counting a refunded one.
func (t TakeBacks) freeLimits(ctx context.Context, parent *payment.Payment) error {
	started, err := t.Started(ctx, parent)
	for _, p := range started {
		if p.Status().State == contract.Committed {
			err = errors.Join(err, t.Counter.Forget(ctx, p))
		}
	}
	return err
}

// Started lists the payments that a payment's flow and hooks have started under named grants.
func (t TakeBacks) Started(ctx context.Context, parent *payment.Payment) (all []*payment.Payment, _ error) {
	for _, start := range parent.Flow.Granted {
		book, err := t.find(ctx, start.TenantIn(parent), start)
		if err != nil {
			return nil, err
		}
		if book != nil {
			all = append(all, book.Original)
		}
	}
	return all, nil
}

// find returns nil if the payment of a start does not exist.
func (t TakeBacks) find(ctx context.Context, tenant string, start payment.Granted) (*refund.Book, error) {
	book, err := t.Refunds.FindReceived(ctx, tenant, start.TransactionID)
	if errors.Is(err, refund.ErrNoLegs) {
		return nil, nil
	}
	return book, err
}

// takeBack reads the granted payment again after each correction, because another node may have given that one a smaller amount.
func (t TakeBacks) takeBack(ctx context.Context, tenant string, start payment.Granted, due int64) error {
	for {
		book, err := t.find(ctx, tenant, start)
		if book == nil || book.Original.Status().State != contract.Committed { // Its own settlement comes here if it commits.
			return err
		}
		granted := book.Original
		correction := func(number int) intake.Correction {
			return intake.Correction{
				Key: fmt.Sprintf("take-back %d of %s", number, start.TransactionID), Leg: payment.PayeeLeg, Other: payment.BackToPayer(granted),
				Due: true, By: granted.Terms.CreatedBy, Description: start.Grant + " taken back",
			}
		}
		l, err := book.Lineage(ctx)
		if err != nil {
			return err
		}
		next, err := l.NextTakeBack(due, func(number int) string { return correction(number).Request(granted).ID })
		if next == nil {
			return err
		}
		if book, err = t.Refunds.OfRecorded(ctx, next.From); err != nil {
			return err
		}
		wanted := correction(next.Number)
		wanted.Amount = next.Amount
		switch id, status, err := intake.Recover(ctx, t.Client, book, wanted); {
		case err != nil:
			return err
		case id == "":
			return fmt.Errorf("the payment %s: %s", start.TransactionID, status.Reason)
		}
	}
}
