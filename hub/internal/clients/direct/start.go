package direct

import (
	"context"
	"errors"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/auth"
)

// divertStart implements gateway.Config.DivertStart. It gives the start of a tenant's payment flow to intake, so that it gets a key and
// a journal. The guard has checked the caller's right by then.
func (s *generations) divertStart(
	ctx context.Context, r *gatewaypb.CreateProcessInstanceRequest, awaitsResult bool,
) (*gatewaypb.CreateProcessInstanceResponse, error) {
	tenants := s.guardedTenants.Load()
	if tenants == nil || r.GetProcessDefinitionKey() > 0 || len(intake.PaymentBinders(tenants, r.GetBpmnProcessId())) == 0 {
		return nil, nil
	}
	hasOptions := len(r.GetStartInstructions())+len(r.GetRuntimeInstructions())+len(r.GetTags())+len(r.GetBusinessId()) > 0
	switch {
	case awaitsResult || hasOptions:
		return nil, status.Errorf(codes.InvalidArgument,
			"the process %q is a payment flow: start it with variables alone, and read its status from the payment API", r.GetBpmnProcessId())
	case !s.root.HasRole("hub"):
		return nil, status.Errorf(codes.FailedPrecondition,
			"the process %q is a payment flow: start it at a node with the role hub", r.GetBpmnProcessId())
	case s.current.Load() == nil:
		return nil, status.Error(codes.Unavailable, "the hub is starting")
	}
	g, release := s.acquire()
	defer release()
	if g.intake == nil {
		return nil, status.Error(codes.Unavailable, "the hub has no tenants yet")
	}
	accepted, err := g.intake.SubmitDirect(ctx, intake.DirectStart{
		ProcessID: r.GetBpmnProcessId(), Version: max(0, r.GetVersion()), Variables: r.GetVariables(), CreatedBy: auth.Origin(ctx),
	})
	if err != nil {
		return nil, startStatus(err)
	}
	view, err := g.Client.Lookup(ctx, accepted.Key)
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
