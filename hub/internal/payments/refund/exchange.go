package refund

import (
	"context"
	"errors"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// checkExchange limits the corrections of a payout's position account to what has come back without being changed back. Data format 5
// booked every return in the payout's currency. draws include the wanted one.
func (b *Book) checkExchange(ctx context.Context, sold *payment.Leg, draws []payment.Refund) (*payment.Rejection, error) {
	p, _, err := b.service.Latest(ctx, b.Original)
	if err != nil {
		return nil, err
	}
	var credits []*payment.Payment
	for _, r := range p.Returns {
		if r.State != payment.ReturnBooked {
			continue
		}
		credit, err := b.service.FindReceived(ctx, b.tenant(), r.TransactionID)
		if errors.Is(err, ErrNoLegs) { // It may have been changed back.
			continue
		}
		if err != nil {
			return nil, err
		}
		credits = append(credits, credit.Original)
	}
	owed := payment.OwedOfExchange(p, credits)
	if taken := sold.Amount.Minor - payment.Left(sold, draws).Minor; taken <= owed.Minor {
		return nil, nil
	}
	reason := "corrections can take only " + owed.String() + " from the exchange, for what has come back in the other currency"
	return &payment.Rejection{Code: contract.CodeLimitExceeded, Reason: reason}, nil
}
