// Package overturned ends the flow of a final payment whose outcome a rail or an operator has contradicted.
package overturned

import (
	"context"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/payment"
)

// Engine is the part of [sdk.Client] that EndFlow needs.
type Engine interface {
	LookupInstance(ctx context.Context, processInstanceKey int64) (sdk.InstanceView, error)
	Cancel(ctx context.Context, processInstanceKey int64) error
}

// EndFlow cancels the instance of a payment if that is [payment.IsOverturned] now, which starts its settlement. It is idempotent.
// withLegs returns the payment of an instance, or nil.
func EndFlow(ctx context.Context, engine Engine, withLegs func(sdk.InstanceView) *payment.Payment, instance int64) error {
	view, err := engine.LookupInstance(ctx, instance)
	if err != nil {
		return err
	}
	if p := withLegs(view); p == nil || !payment.IsOverturned(p) {
		return nil
	}
	if err := engine.Cancel(ctx, instance); status.Code(err) != codes.NotFound { // It may have ended by itself.
		return err
	}
	return nil
}
