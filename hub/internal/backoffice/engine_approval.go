package backoffice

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
)

// apiApprovalUsed is the namespace of the keys that mark an approval as used. It never changes.
const apiApprovalUsed = "operatorActionUsed"

// claimer is an Engine that tells exactly one caller that it has bound a key.
type claimer interface {
	Claim(ctx context.Context, key sdk.OnceKey, processInstanceKey int64) (first bool, err error)
}

// UseApproval uses up the approval of a user's engine command, and returns the id of its action. If there is none, it requests one and
// returns FAILED_PRECONDITION. An approval is used before its command runs, so a command that fails needs a new one, and none runs twice.
func (a *API) UseApproval(ctx context.Context, by, method string, request json.RawMessage) (string, error) {
	return a.UseApprovalWithChanges(ctx, by, method, request, nil)
}

// UseApprovalWithChanges is UseApproval for a deployment. A new action shows the approver the lines that changes returns. The
// approval is bound to the request alone.
func (a *API) UseApprovalWithChanges(
	ctx context.Context, by, method string, request json.RawMessage, changes func() []string,
) (string, error) {
	engine, ok := a.engine.(claimer)
	if !ok {
		return "", status.Error(codes.Unimplemented, "this engine cannot record approvals")
	}
	command, err := json.Marshal(map[string]any{"method": method, "request": request})
	if err != nil {
		return "", err
	}
	// The nth request of a user for the same command has an id that every node can derive.
	for n := 0; ; n++ {
		identity := fmt.Appendf(nil, "%s\x00%s\x00%s\x00%d", contract.ActionEngine, by, command, n)
		id := uuid.NewHash(sha256.New(), uuid.Nil, identity, 8).String()
		found, err := a.action(ctx, id)
		if errors.Is(err, sdk.ErrNotFound) {
			shown := command
			if changes != nil {
				shown, _ = json.Marshal(map[string]any{"method": method, "request": request, "changes": changes()}) // as command was
			}
			found, err = a.start(ctx, contract.OperatorAction{
				ID: id, Kind: contract.ActionEngine, By: by, Reason: method + " at the engine",
				Targets: []contract.ActionTarget{{}}, ActionDetails: contract.ActionDetails{Variables: shown},
			}, identity)
		}
		switch {
		case err != nil:
			return "", err
		case !requestedBy(ctx, found.Action, by): // by another user of the same name
		case found.Agreed() && a.now().Before(found.Action.Until):
			first, err := engine.Claim(ctx, sdk.OnceKey{Tenant: "operations", API: apiApprovalUsed, Key: id}, found.InstanceKey)
			if first || err != nil {
				return id, err
			}
		case found.State == contract.ActionStateWaiting || found.State == contract.ActionStateRunning:
			return "", status.Errorf(codes.FailedPrecondition,
				"the command was not executed: it needs a second user's approval (payhub action approve %s); then send it again unchanged", id)
		}
	}
}
