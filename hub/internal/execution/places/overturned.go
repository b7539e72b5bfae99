package places

import (
	"context"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/payment"
)

// FlowCanceller is the part of [sdk.Client] that EndOverturnedFlow needs.
type FlowCanceller interface {
	LookupInstance(ctx context.Context, processInstanceKey int64) (sdk.InstanceView, error)
	Cancel(ctx context.Context, processInstanceKey int64) error
}

// EndOverturnedFlow cancels the instance of a final payment whose outcome a rail or an operator has contradicted, which starts its
// settlement. It is idempotent.
func EndOverturnedFlow(ctx context.Context, engine FlowCanceller, read Reader, instance int64) error {
	view, err := engine.LookupInstance(ctx, instance)
	if err != nil {
		return err
	}
	if !payment.IsOverturned(read(view)) {
		return nil
	}
	if err := engine.Cancel(ctx, instance); status.Code(err) != codes.NotFound { // It may have ended by itself.
		return err
	}
	return nil
}
