package hooks

import (
	"context"
	"fmt"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/flows/contract"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// NotDeployed is the message for a hook whose process or decision the engine does not have.
func NotDeployed(call contract.HookCall) string {
	kind, id := "process", call.Process
	if id == "" {
		kind, id = "decision", call.Decision
	}
	return fmt.Sprintf("the %s %q is not deployed, and tenant %q binds it in hooks.%s.%s", kind, id, call.Tenant, call.Role, call.Hook)
}

// CheckDeployed rejects a payment early that would stop at an incident. It is a courtesy: the flow never skips a missing hook, so
// a binding is probed only until the engine has it, and any error but NotFound lets the payment start.
func (s *Starter) CheckDeployed(ctx context.Context, calls []contract.HookCall) error {
	for _, call := range calls {
		if _, known := s.deployed.Load(call.Binding); known {
			continue
		}
		switch isDeployed, err := s.IsDeployed(ctx, call.Binding); {
		case isDeployed:
			s.deployed.Store(call.Binding, true)
		case err == nil:
			return &BindingError{NotDeployed(call)}
		}
	}
	return nil
}

// IsDeployed reports whether the engine has a process or a decision. An error means that this is unknown.
func (s *Starter) IsDeployed(ctx context.Context, b contract.Binding) (bool, error) {
	switch err := s.probe(ctx, b); status.Code(err) {
	case codes.NotFound:
		return false, nil
	case codes.OK, codes.InvalidArgument, codes.FailedPrecondition:
		return true, nil
	default:
		return false, err
	}
}

// probe makes a call that fails with NotFound if the binding is not deployed; Zeebe's protocol has no query for that. It starts
// nothing, because no element has an id with a space. A decision gets no variables, by which a scenario recognises a probe.
func (s *Starter) probe(ctx context.Context, b contract.Binding) (err error) {
	if b.Decision != "" {
		_, err = s.Gateway().EvaluateDecision(ctx, &gatewaypb.EvaluateDecisionRequest{DecisionId: b.Decision})
		return err
	}
	_, err = s.Gateway().CreateProcessInstance(ctx, &gatewaypb.CreateProcessInstanceRequest{
		BpmnProcessId: b.Process, Version: sdk.LatestVersion,
		StartInstructions: []*gatewaypb.ProcessInstanceCreationStartInstruction{{ElementId: "deployment probe"}},
	})
	return err
}
