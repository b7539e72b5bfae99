package backoffice

import (
	"context"
	"errors"

	"github.com/google/uuid"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/batch"
	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/internal/payment/journal"
)

// Act has an action carried out that an operator asked for at the payment API: by whom and why is written down first, and where
// operations.fourEyes says so it waits for a second person, as for the endpoints of this API. Who may is asked there. Without a result it
// is not over. Errors are a [Problem], or of the engine.
func (a *API) Act(ctx context.Context, action contract.OperatorAction) (contract.ActionRecord, error) {
	var err error
	if action.Reason, err = because(action.Reason); err != nil {
		return contract.ActionRecord{}, err
	}
	if action.Kind == contract.ActionResolve {
		if err := object("variables", action.Variables); err != nil {
			return contract.ActionRecord{}, err
		}
	}
	for i, t := range action.Targets {
		if t.Incident != 0 && a.store != nil {
			// The store may be behind or down. The engine still knows the incident.
			incident, _ := a.subjects().instanceActions.incident(ctx, t.Incident)
			action.Targets[i].Instance = incident.InstanceKey
		}
	}
	if action.Effect, err = effectOf(ctx, a.engine, action); err != nil {
		return contract.ActionRecord{}, err
	}
	action.ID = uuid.NewString()
	now, err := a.start(ctx, action, nil)
	if errors.Is(err, sdk.ErrNotSupported) && !a.needsApproval(action.Kind, action.ActionDetails) {
		a.log.Warn("operator action; Zeebe does not record it, so this line is the only audit record", "action", action.Kind, "id", action.ID, "by", action.By)
		result, err := a.carryOut(ctx, contract.ActionRecord{Action: action})
		return contract.ActionRecord{Action: action, Result: &result}, err
	}
	return now.ActionRecord, err
}

// effectOf words those actions of the payment API that can move money twice, as this API's own routes do. It is empty for any other.
func effectOf(ctx context.Context, engine Engine, action contract.OperatorAction) (string, error) {
	if len(action.Targets) != 1 {
		return "", nil
	}
	t := action.Targets[0]
	if action.Kind == contract.ActionApproveBatch || action.Kind == contract.ActionApproveNewRows {
		summary, err := batch.Find(ctx, engine, nil, t.Tenant, t.Batch)
		return effectOfApproval(action.Kind, summary), err
	}
	if action.Kind != contract.ActionDecide || t.Instance == 0 {
		return "", nil
	}
	view, err := engine.LookupInstance(ctx, t.Instance)
	p := journal.WithLegs(view)
	if p == nil {
		return "", err
	}
	d := decision{Decision: action.Decision, Operation: action.Operation, Reference: action.Reference}
	planned, _ := planDecision(ops.Transfer{}, p, d) // A decision that does not fit has no effect, and its action says why.
	return planned.effect, nil
}
