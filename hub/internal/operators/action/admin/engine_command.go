package admin

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/google/uuid"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/ops"
)

// apiApprovalUsed is the namespace of the keys that mark an approval as used. It never changes.
const apiApprovalUsed = "operatorActionUsed"

// Command is a user's command to the engine.
type Command struct {
	Method  string
	Request json.RawMessage
	// Changes returns the lines that the approver of a deployment is shown, and may be nil. The approval is bound to Request alone.
	Changes func() []string
}

// engineCommand approves one command. The action changes nothing itself: the user sends the command again.
func (k *Kinds) engineCommand() action.Kind[Command] {
	return action.Kind[Command]{
		Rules: action.Rules{
			Name: contract.ActionEngine, Needs: auth.Repair, Approval: action.UnderMakerChecker, Restore: action.Lost, Moves: action.NoMoney,
		},
		Plan:   planCommand,
		Effect: action.Fixed(""),
		Run: func(_ context.Context, a contract.OperatorAction, _ contract.ActionTarget) (contract.ActionItem, error) {
			return action.Succeeded("%s may send this command once", a.By), nil
		},
	}
}

func planCommand(_ context.Context, _ action.Caller, c Command) (action.Plan, error) {
	shown := map[string]any{"method": c.Method, "request": c.Request}
	if c.Changes != nil {
		shown["changes"] = c.Changes()
	}
	variables, err := json.Marshal(shown)
	return action.Plan{
		Reason: c.Method + " at the engine", Targets: []contract.ActionTarget{{}}, Details: contract.ActionDetails{Variables: variables},
	}, err
}

// UseApproval uses up the approval of a user's command, and returns the id of its action. If there is none, it requests one and returns
// FAILED_PRECONDITION. An approval is used before its command runs, so a command that fails needs a new one, and none runs twice.
func (k *Kinds) UseApproval(ctx context.Context, by string, c Command) (string, error) {
	command, err := json.Marshal(map[string]any{"method": c.Method, "request": c.Request})
	if err != nil {
		return "", err
	}
	// The nth request of a user for the same command has an id that every node can derive.
	for n := 0; ; n++ {
		identity := fmt.Appendf(nil, "%s\x00%s\x00%s\x00%d", contract.ActionEngine, by, command, n)
		id := uuid.NewHash(sha256.New(), uuid.Nil, identity, 8).String()
		found, err := k.findOrRequest(ctx, action.Caller{Name: by, May: action.Authorized, ActionID: id, Fingerprint: identity}, c)
		switch {
		case err != nil:
			return "", err
		case !action.RequestedBy(ctx, found.Action, by): // by another user of the same name
		case found.Agreed() && k.Actions.Now().Before(found.Action.Until):
			first, err := k.Actions.Engine.Claim(ctx, sdk.OnceKey{Tenant: "operations", API: apiApprovalUsed, Key: id}, found.InstanceKey)
			if first || err != nil {
				return id, err
			}
		case found.State == contract.ActionStateWaiting || found.State == contract.ActionStateRunning:
			return "", status.Errorf(codes.FailedPrecondition,
				"the command was not executed: it needs a second user's approval (payhub action approve %s); then send it again unchanged", id)
		}
	}
}

func (k *Kinds) findOrRequest(ctx context.Context, caller action.Caller, c Command) (ops.Action, error) {
	found, err := k.Actions.Get(ctx, caller.ActionID)
	if !errors.Is(err, sdk.ErrNotFound) {
		return found, err
	}
	if err := k.checkRetries(ctx, c); err != nil {
		return ops.Action{}, err
	}
	if err := k.checkMigration(ctx, c); err != nil {
		return ops.Action{}, err
	}
	if err := k.Actions.Submit(ctx, caller, k.engineCommand().With(c)); err != nil {
		return ops.Action{}, err
	}
	return k.Actions.Await(ctx, caller.ActionID)
}

// checkRetries rejects the resolution of an incident whose job has no retries, before it costs an approval. The engine has the last
// word, so the command passes if the store cannot tell.
func (k *Kinds) checkRetries(ctx context.Context, c Command) error {
	if k.Store == nil || c.Method != "ResolveIncident" {
		return nil
	}
	var request struct {
		Key int64 `json:"incidentKey,string"`
	}
	if json.Unmarshal(c.Request, &request) != nil || request.Key == 0 {
		return nil
	}
	incidents, _ := k.Store.Incidents(ctx, ops.IncidentFilter{Key: request.Key, State: "OPEN", ErrorType: "JOB_NO_RETRIES"}, ops.Page{})
	for _, incident := range incidents.Items {
		failed, _ := k.Store.Jobs(ctx, ops.JobFilter{Key: incident.JobKey, Failed: true}, ops.Page{})
		if len(failed.Items) > 0 {
			return status.Errorf(codes.FailedPrecondition, "the job %d has no retries left, so no approval was requested: "+
				"update its retries first, or run payhub incident resolve %d --reason TEXT, which does both", incident.JobKey, incident.Key)
		}
	}
	return nil
}
