package backoffice

import (
	"context"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
)

// Act submits an action that an operator has requested at the payment API, which has checked the permission. An action without a result
// has not ended. An error is a [Problem], or the engine's.
func (a *API) Act(ctx context.Context, requested contract.OperatorAction) (contract.ActionRecord, error) {
	if requested.Kind == contract.ActionResolve {
		if err := action.CheckVariables(requested.Variables); err != nil {
			return contract.ActionRecord{}, asProblem(err)
		}
	}
	for i, t := range requested.Targets {
		if t.Incident != 0 && a.store != nil {
			// The store may be behind or down. The engine still knows the incident.
			incident, _ := a.kinds.instances.Incident(ctx, t.Incident)
			requested.Targets[i].Instance = incident.InstanceKey
		}
	}
	record, err := a.actions.Act(ctx, requested)
	return record, asProblem(err)
}
