// Package direct has the rules for clients that start a process at the engine, and not through a payment API.
package direct

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/auth"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// IsPayment reports whether a request starts a tenant's payment flow. It fails for such a request that intake cannot serve.
func IsPayment(tenants *tenant.Directory, r *gatewaypb.CreateProcessInstanceRequest, awaitsResult bool) (bool, error) {
	if r.GetProcessDefinitionKey() > 0 || len(intake.PaymentBinders(tenants, r.GetBpmnProcessId())) == 0 {
		return false, nil
	}
	hasOptions := len(r.GetStartInstructions())+len(r.GetRuntimeInstructions())+len(r.GetTags())+len(r.GetBusinessId()) > 0
	if awaitsResult || hasOptions {
		return true, status.Errorf(codes.InvalidArgument,
			"the process %q is a payment flow: start it with variables alone, and read its status from the payment API", r.GetBpmnProcessId())
	}
	return true, nil
}

// Start gives such a request to intake, so that its payment gets a key and a journal.
func Start(
	ctx context.Context, orders *intake.Service, engine *sdk.Client, r *gatewaypb.CreateProcessInstanceRequest,
) (*gatewaypb.CreateProcessInstanceResponse, error) {
	accepted, err := orders.SubmitDirect(ctx, intake.DirectStart{
		ProcessID: r.GetBpmnProcessId(), Version: max(0, r.GetVersion()), Variables: r.GetVariables(), CreatedBy: auth.Origin(ctx),
	})
	if err != nil {
		return nil, startStatus(err)
	}
	view, err := engine.Lookup(ctx, accepted.Key)
	if err != nil {
		return nil, status.Errorf(codes.Unavailable, "the payment has started, but its instance could not be read: %v", err)
	}
	return &gatewaypb.CreateProcessInstanceResponse{
		ProcessDefinitionKey: view.DefinitionKey, BpmnProcessId: view.ProcessID, Version: view.Version, ProcessInstanceKey: view.Key,
		TenantId: record.DefaultTenant,
	}, nil
}

// startStatus maps an error of intake to the codes of Zeebe's protocol.
func startStatus(err error) error {
	_, isInvalid := errors.AsType[*intake.InvalidError](err)
	_, isUnavailable := errors.AsType[*intake.UnavailableError](err)
	conflict, conflicts := errors.AsType[*intake.ConflictError](err)
	switch {
	case isInvalid:
		return status.Error(codes.InvalidArgument, err.Error())
	case conflicts:
		return status.Error(codes.AlreadyExists, conflict.Reason)
	case errors.Is(err, sdk.ErrKeyReused):
		return status.Error(codes.AlreadyExists, "another start has used this transactionId, or has taken over its clientCorrelationId")
	case isUnavailable:
		return status.Error(codes.Unavailable, err.Error())
	}
	return err
}
