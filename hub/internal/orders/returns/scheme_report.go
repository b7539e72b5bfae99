package returns

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

// ReportRefund reports a COMMITTED incoming transfer as a return of the payout that it refunds, where [Service.Book] judges it. If there
// is no such payout, it opens an exception. It is idempotent.
func (s Service) ReportRefund(ctx context.Context, transfer *payment.Payment) error {
	if err := restored.Check(ctx, s.Engine, time.Time{}); err != nil { // A restore may have lost the payout.
		return err
	}
	arrived, named := transfer.Leg(payment.PayerLeg), transfer.Terms.Evidence.RefundedTransfer
	p, err := s.findPayout(ctx, arrived.Place, named)
	if err != nil {
		return err
	}
	r := payment.Return{ID: transfer.Terms.TransactionID, Amount: arrived.Amount, Reason: "refunded over the scheme"}
	if p == nil {
		problem := "the transfer has been credited as the refund of " + named + ", and no payout over the scheme was found for that id"
		return s.receiveWith(ctx, refund.ExceptionOf(transfer, r, problem), SchemeRefund{Transfer: r.ID, Payout: named})
	}
	r.Operation = payoutNamed(p, named).Reference
	if _, err = s.Report(ctx, p, r, r.ID); err != nil {
		return err
	}
	return s.bookEarlyReport(ctx, p, r)
}

// bookEarlyReport books a refund that an operator has reported before its transfer was COMMITTED. The journal takes the transfer's own
// report for a repeat of that open one.
func (s Service) bookEarlyReport(ctx context.Context, p *payment.Payment, r payment.Return) (err error) {
	known := payment.FindReturn(p, r)
	if known == nil || known.State != payment.ReturnOpen || known.By == "" {
		return nil
	}
	r.FormerProblems = append(slices.Clip(known.FormerProblems), known.Problem)
	if r.Booking, err = s.Book(ctx, p, r); err != nil || r.State != payment.ReturnBooked {
		return err
	}
	return s.note(ctx, p, r)
}

// findPayout returns the payment that has sent a transfer from a place; nil if there is none.
func (s Service) findPayout(ctx context.Context, at payment.Place, id string) (*payment.Payment, error) {
	hasSent := func(p *payment.Payment) bool {
		payout := payoutNamed(p, id)
		return payout != nil && p.PlaceOf(payout) == at
	}
	// The first transfer has the id of its payment, and the id of a later attempt is bound to it.
	for _, api := range []string{journal.APITransfer, contract.APISchemeQuotesSent} {
		view, err := s.Engine.Lookup(ctx, sdk.OnceKey{Tenant: at.Tenant, API: api, Key: id})
		if err != nil && !errors.Is(err, sdk.ErrNotFound) {
			return nil, err
		}
		if p := journal.Read(view); hasSent(p) {
			return p, nil
		}
	}
	stored, err := s.Archive.Named(ctx, id)
	i := slices.IndexFunc(stored, hasSent)
	if i < 0 {
		return nil, err
	}
	return stored[i], nil
}

// payoutNamed returns the payout that a scheme knows by an id; nil if the payment has none. The payment's own id stands for its latest
// attempt, because the journal lacks the scheme's id while the outcome is unknown.
func payoutNamed(p *payment.Payment, id string) *payment.Operation {
	var latest *payment.Operation
	for _, o := range p.Admitted() {
		if o.Kind != payment.Payout {
			continue
		}
		if id != "" && o.ProviderReference == id {
			return o
		}
		latest = o
	}
	if p.Terms.TransactionID != id {
		return nil
	}
	return latest
}
