package gateway

import (
	"context"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/engine/record"
)

// ActivateAdHocElements activates elements of an ad-hoc sub-process. Zeebe's gRPC API has no such call; the REST API uses it.
func (s *Server) ActivateAdHocElements(ctx context.Context, key int64, elements []*gatewaypb.JobResultActivateElement, cancelRemaining bool) error {
	v, err := adHocInstruction(&gatewaypb.JobResult{ActivateElements: elements, IsCancelRemainingInstances: &cancelRemaining})
	if err != nil {
		return err
	}
	v.AdHocSubProcessInstanceKey = key
	_, err = s.submitKeyed(ctx, record.NewCommand(key, record.AdHocSubProcessInstructionActivate, &v),
		"Expected to activate activities for ad-hoc sub-process but no ad-hoc sub-process instance found with key '%d'.")
	return err
}

func adHocInstruction(r *gatewaypb.JobResult) (record.AdHocSubProcessInstruction, error) {
	v := record.AdHocSubProcessInstruction{
		CompletionConditionFulfilled: r.GetIsCompletionConditionFulfilled(), CancelRemainingInstances: r.GetIsCancelRemainingInstances(),
		TenantID: record.DefaultTenant,
	}
	for _, e := range r.GetActivateElements() {
		variables, err := parseVariables(e.GetVariables())
		if err != nil {
			return v, err
		}
		v.ActivateElements = append(v.ActivateElements, record.AdHocElement{ElementID: e.GetElementId(), Variables: variables})
	}
	return v, nil
}
