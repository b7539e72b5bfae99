package reconcile

import (
	"cmp"
	"context"
	"encoding/json"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
)

// transferredAmount returns what a payment sent to the scheme if that is not its own amount, or else the zero amount.
func transferredAmount(ctx context.Context, payments Payments, instance int64) (transferred amount, err error) {
	events, err := payments.History(ctx, instance)
	for _, e := range events {
		var v struct {
			Target         contract.Amount `json:"target"`         // of an exchange
			TransferAmount contract.Amount `json:"transferAmount"` // of a quote
		}
		hasAmount := e.Name == "exchange" || e.Name == contract.VarQuote
		setAtRoot := e.Kind == ops.Set && e.ScopeKey == instance
		if !setAtRoot || !hasAmount || json.Unmarshal(e.Value, &v) != nil {
			continue
		}
		if sent := cmp.Or(v.Target, v.TransferAmount); sent.Value != "" {
			transferred = parseAmount(sent.Value, sent.Currency)
		}
	}
	return transferred, err
}
