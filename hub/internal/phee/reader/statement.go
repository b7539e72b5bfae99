package reader

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/phee/current"
	"github.com/payhub/payhub/internal/phee/observer"
)

// Statement implements [intake.Reader]. Callers get no legs that were only inferred.
func (r Reader) Statement(ctx context.Context, s *intake.Service, p *payment.Payment, view sdk.InstanceView) (intake.Statement, error) {
	if p.Inferred == nil {
		return r.Next.Statement(ctx, s, p, view)
	}
	statement := intake.Statement{Payment: p}
	var v struct {
		Exchange *contract.Exchange `json:"exchange"`
		Consent  contract.Result    `json:"consent"`
	}
	if json.Unmarshal(view.Variables, &v) == nil {
		statement.Exchange, statement.IsAgreed = v.Exchange, v.Consent.Outcome == contract.Done
	}
	for _, refund := range observer.Of(view).Refunds {
		status, err := current.RefundStatus(ctx, s.Engine, refund)
		if errors.Is(err, sdk.ErrNotFound) {
			continue
		}
		if err != nil {
			return intake.Statement{}, err
		}
		statement.Refunds = append(statement.Refunds, intake.RefundState{ID: refund.TransactionID, Amount: refund.Amount, Status: status})
	}
	return statement, nil
}
