package intake

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/execution/receipts"
	"github.com/payhub/payhub/hub/internal/records/archive"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/claim"
	"github.com/payhub/payhub/internal/payment/journal"
)

// recordOf reads a receipt's record. Its credit is set only if the report's own key would not lead to it: it is another payment, or one
// that has left the engine. Unlike a caller's key, a rail's reference never names new money.
//
// Only a report of old money waits for the store, because the claims in the engine stop any other.
func (s *Service) recordOf(ctx context.Context, receipt receipts.Receipt, report payment.Terms) (receipts.Record, error) {
	if report.PaidAt != 0 && s.Archive.IsOnlyRecord(time.UnixMilli(report.PaidAt)) {
		return s.readRecord(ctx, receipt, report)
	}
	ctx, cancel := context.WithTimeout(ctx, archive.OptionalTimeout)
	defer cancel()
	record, err := s.readRecord(ctx, receipt, report)
	if err != nil {
		return receipts.Record{}, nil
	}
	return record, nil
}

func (s *Service) readRecord(ctx context.Context, receipt receipts.Receipt, report payment.Terms) (receipts.Record, error) {
	record, err := receipt.Recorded(ctx, s.Archive)
	if err != nil || record.Credit == nil || record.Credit.Terms.TransactionID != report.TransactionID {
		return record, err
	}
	hasReceipt := func(p *payment.Payment) bool { return p.Terms.Received == report.Received }
	record.Credit, _, err = s.Archive.ExpiredPayment(ctx, report.TransactionID, hasReceipt)
	if errors.Is(err, sdk.ErrNotFound) {
		return record, nil
	}
	return record, err
}

// checkRepeat returns a [*ConflictError] unless a report repeats the earlier one with its issuer and reference.
func (s *Service) checkRepeat(first, report payment.Terms) error {
	id := report.TransactionID
	if first.Amount != report.Amount {
		return anotherAmount(id)
	}
	if railsDisagree(s.Rails, first, report) {
		s.Log.Error("two rails with one issuer reported one reference with different parties; only the first report was credited",
			"transactionId", id, "providerReference", report.Received, "firstRail", first.PayerRail, "rail", report.PayerRail)
		why := "the rail " + first.PayerRail + " has the same issuer, and reported this reference with other parties; " +
			"each provider needs an issuer of its own"
		return &ConflictError{Field: "providerReference", Reason: why, ID: id}
	}
	return nil
}

// railsDisagree reports whether two rails name different parties. That happens if an adapter was copied for another provider with its
// issuer, and the second report is then new money. A first rail that no longer exists is this rail under its former id.
func railsDisagree(all places.Set, first, report payment.Terms) bool {
	if first.PayerRail == report.PayerRail || all.Find(first.PayeeTenant, first.PayerRail) == nil {
		return false
	}
	return first.Payer != report.Payer || first.Payee != report.Payee
}

// namesOtherPayee reports whether a report names another payee than the first one with its reference. typed is its account before the
// rail's references have mapped it, or nil. The first report may have come before there was a rule for that text.
func namesOtherPayee(report payment.Terms, typed *string, first *payment.Payment) bool {
	if was := first.Terms.Payee; typed != nil && was.Type == "ACCOUNT_ID" && (was.ID == *typed || was.ID == strconv.Quote(*typed)) {
		return false
	}
	return claim.HaveOtherPayees(first, &payment.Payment{Terms: report})
}

// startSecondDeposit gives a report its own payment, once for each payee. Its claim holds it for an operator, also after the first
// payment's claim has expired, because the provider may have reused the reference or corrected the account.
func (s *Service) startSecondDeposit(ctx context.Context, r Request) (Accepted, error) {
	first, payee := r.Terms.TransactionID, r.Terms.Payee
	id := journal.TransactionID(first, "another payee", fmt.Sprintf("%q %q %q", payee.Type, payee.ID, payee.SubID))
	r.Once.Key, r.Terms.TransactionID, r.Terms.Evidence.MentionedBy = id, id, first
	brief, cancel := context.WithTimeout(ctx, archive.OptionalTimeout)
	defer cancel()
	if _, _, err := s.Archive.ExpiredPayment(brief, id, func(*payment.Payment) bool { return true }); err == nil {
		return Accepted{Key: r.Once.OnceKey, Repeated: true}, nil
	}
	return s.start(ctx, r)
}

func anotherAmount(id string) error {
	return &ConflictError{Field: FieldAmount, Reason: "providerReference was reported before with another amount", ID: id}
}
