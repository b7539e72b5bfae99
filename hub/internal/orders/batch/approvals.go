package batch

import (
	"context"
	"encoding/json"
	"errors"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/records/register"
)

// entryAction, followed by the id of an action, names an entry in the register of a batch's approvals.
const entryAction = "action "

func approvalsOf(engine register.Engine, tenant, id string) register.Register {
	return register.Register{Engine: engine, Key: sdk.OnceKey{Tenant: tenant, API: apiApprovals, Key: id}}
}

// RecordApproval records that an action waits for a second operator to approve a held batch. The batch's rejection refuses the action,
// whichever of the two comes first. It is idempotent.
func RecordApproval(ctx context.Context, engine Engine, tenant, id, actionID string) error {
	err := approvalsOf(engine, tenant, id).Append(ctx, sdk.Append{Name: entryAction + actionID, Unique: true})
	if err != nil {
		return err
	}
	return endApprovals(ctx, engine, tenant, id)
}

// endApprovals refuses the waiting approvals of a batch if it was rejected.
func endApprovals(ctx context.Context, engine Engine, tenant, id string) error {
	entries, err := approvalsOf(engine, tenant, id).Read(ctx)
	if err != nil || len(entries) == 0 {
		return err
	}
	view, err := engine.Lookup(ctx, decisionKey(tenant, id))
	if errors.Is(err, sdk.ErrNotFound) {
		return nil
	}
	var decision Decision
	if err == nil {
		err = json.Unmarshal(view.Variables, &decision)
	}
	if err != nil || decision.Approved {
		return err
	}
	refusal := contract.Approval{By: decision.By, Reason: "the batch was discarded", At: view.CreatedAt.UTC()}
	for _, e := range entries {
		actionID, isAction := strings.CutPrefix(e.Name, entryAction)
		if !isAction {
			continue
		}
		message := sdk.Message{
			Name: contract.MessageOperatorApproval, CorrelationKey: actionID, Variables: contract.ApprovalMessage{Approval: refusal},
			TimeToLive: time.Minute, // a new action may not have subscribed yet
		}
		if _, err := engine.PublishWithOutcome(ctx, message); err != nil {
			return err
		}
	}
	return nil
}
