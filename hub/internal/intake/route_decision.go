package intake

import (
	"context"
	"encoding/json"
	"fmt"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/payments/decision"
	"github.com/payhub/payhub/hub/internal/payments/hooks"
	"github.com/payhub/payhub/hub/tenant"
	"github.com/payhub/payhub/internal/payment"
)

// railList is the result of a routing decision: a rail's id, or a list of them.
type railList []string

// UnmarshalJSON implements json.Unmarshaler.
func (l *railList) UnmarshalJSON(text []byte) error {
	var id string
	if string(text) != "null" && json.Unmarshal(text, &id) == nil {
		*l = railList{id}
		return nil
	}
	return json.Unmarshal(text, (*[]string)(l))
}

// decideRoute replaces the route of a payout with the result of its decision, if that has one.
func decideRoute(ctx context.Context, client *sdk.Client, tenants *tenant.Directory, terms *payment.Terms) error {
	if terms.RoutedBy == "" {
		return nil
	}
	input := decision.RouteInput(terms.Owner(), terms.Payer, terms.Payee, terms.Amount)
	var rails railList
	err := decision.Evaluate(ctx, client.Gateway(), terms.RoutedBy, input, &rails)
	if code := status.Code(err); code != codes.OK && code != codes.Unknown && code != codes.NotFound {
		return err // the engine is not available
	}
	if err == nil && len(rails) == 0 {
		return nil
	}
	if owner, _ := tenants.Get(terms.Owner()); err == nil {
		err = owner.CheckRoute(rails)
	}
	if err != nil {
		return &hooks.BindingError{Reason: fmt.Sprintf("the payment cannot be routed by %q: %v", terms.RoutedBy, err)}
	}
	terms.Route, terms.PayeeRail = rails, rails[0]
	return nil
}
