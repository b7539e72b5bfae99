package returns

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/internal/payment"
)

// SchemeRefund has the further variables of an exception about a scheme's refund. The list of work makes its offers from them.
type SchemeRefund struct {
	// Transfer is the incoming payment that has credited the money.
	Transfer string `json:"refundTransactionId,omitempty"`
	// Payout is the id that the transfer names, if the hub has not found that payout.
	Payout string `json:"refundedTransferId,omitempty"`
	// EarlierReturn is the payment by which an operator may have credited the same money, and Overlap is the decimal amount of that money.
	EarlierReturn string `json:"earlierReturnId,omitempty"`
	Overlap       string `json:"overlap,omitempty"`
}

// openException puts an open return into the exception queue.
func (s Service) openException(ctx context.Context, p *payment.Payment, r payment.Return, problem string) error {
	transfer, err := s.transferOf(ctx, p, r)
	if err != nil {
		return err
	}
	var about SchemeRefund
	// An operator may have named an unrelated transfer, whose money is then not in question.
	if transfer != nil && payoutNamed(p, transfer.Terms.Evidence.RefundedTransfer) != nil {
		about.Transfer = transfer.Terms.TransactionID
		if earlier := creditedReturn(p); earlier != nil && earlier.Amount.Currency == r.Amount.Currency {
			overlap := money.Amount{Minor: min(earlier.Amount.Minor, r.Amount.Minor), Currency: r.Amount.Currency}
			about.EarlierReturn, about.Overlap = earlier.TransactionID, overlap.Decimal()
		}
	}
	return s.receiveWith(ctx, refund.ExceptionOf(p, r, problem), about)
}

// CheckDenied opens an exception if a rail confirms an operator's return whose money corrections have taken back.
func (s Service) CheckDenied(ctx context.Context, p *payment.Payment, r payment.Return) error {
	known := payment.FindReturn(p, r)
	if known == nil || known.IsByRail() || !r.IsByRail() {
		return nil
	}
	l, err := s.Refunds.Lineage(ctx, p)
	if err != nil {
		return err
	}
	if problem := l.DenialOf(*known); problem != "" {
		return s.openException(ctx, p, r, problem)
	}
	return nil
}

// receiveWith adds to the variables of an exception, which keeps its id, and stores it.
func (s Service) receiveWith(ctx context.Context, exception contract.Inbound, about SchemeRefund) error {
	var variables map[string]string
	further, err := json.Marshal(about)
	if err := errors.Join(err, json.Unmarshal(exception.Variables, &variables), json.Unmarshal(further, &variables)); err != nil {
		return err
	}
	if exception.Variables, err = json.Marshal(variables); err != nil {
		return err
	}
	_, err = s.Receive(ctx, exception)
	return err
}
