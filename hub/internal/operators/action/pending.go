package action

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"strconv"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/records/register"
	"github.com/payhub/payhub/internal/ops"
)

// checkNotPending rejects an action if one of its kind already waits for an approval of the same target, because two approvals would
// do it twice.
func (s *Service) checkNotPending(ctx context.Context, a contract.OperatorAction) error {
	if s.Store == nil {
		return nil
	}
	const mostChecked = 10
	for _, t := range a.Targets[:min(len(a.Targets), mostChecked)] {
		name := storedName(t)
		if name == "" { // The store has no name for a place, and its outage must not keep an operator from pausing one.
			continue
		}
		filter := ops.ActionFilter{State: string(contract.ActionStateWaiting), Kind: string(a.Kind), Target: name}
		waiting, err := s.Store.Actions(ctx, filter, ops.Page{Limit: 1})
		if err != nil {
			return err
		}
		for _, other := range waiting.Items {
			if other.Action.ID != a.ID {
				return errPending(other.Action)
			}
		}
	}
	return nil
}

// storedName returns the name by which the operations store finds the actions on a target, or "".
func storedName(t contract.ActionTarget) string {
	if t.Statement != nil {
		return t.Statement.Run
	}
	name, key := cmp.Or(t.TransactionID, t.Message, t.Batch, t.Break), cmp.Or(t.Incident, t.Instance)
	if name == "" && key != 0 {
		return strconv.FormatInt(key, 10)
	}
	return name
}

func errPending(other contract.OperatorAction) error {
	return Conflict("approve or refuse that one first", "%s already requested this: action %s is pending approval", other.By, other.ID).
		Coded("already-requested")
}

const (
	entryRequested = "requested"
	// claimTTL is how long a claim counts although its action is not stored. It outlasts the request that has made it.
	claimTTL = 15 * time.Second
)

// claim is an entry of the register that orders the requests of one kind on one target.
type claim struct {
	ID string `json:"actionId"`
}

// claimTarget is [Service.checkNotPending] for requests that come at once, which the operations store sees too late. It is for the
// actions that move one payment's money.
func (s *Service) claimTarget(ctx context.Context, a contract.OperatorAction) error {
	if !a.Approval || s.kinds[a.Kind].Moves != Money || len(a.Targets) != 1 || a.Targets[0].TransactionID == "" {
		return nil
	}
	err := s.appendClaim(ctx, a)
	for errors.Is(err, sdk.ErrJournalMoved) {
		err = s.appendClaim(ctx, a)
	}
	if IsGone(err) { // An engine without tenants lacks the flow of registers.
		return nil
	}
	return err
}

func (s *Service) appendClaim(ctx context.Context, a contract.OperatorAction) error {
	key := sdk.OnceKey{Tenant: "operations", API: "action.pending", Key: a.Tenant + " " + string(a.Kind) + " " + a.Targets[0].TransactionID}
	claims := register.Register{Engine: s.Engine, Key: key}
	if err := claims.Append(ctx); err != nil {
		return err
	}
	entries, err := claims.Read(ctx)
	if err != nil {
		return err
	}
	var latest claim
	var claimedAt time.Time
	for _, e := range entries {
		if e.Name != entryRequested {
			continue
		}
		if err := json.Unmarshal(e.Variables, &latest); err != nil || latest.ID == a.ID {
			return err
		}
		claimedAt = e.At
	}
	if latest.ID != "" {
		switch other, err := s.Get(ctx, latest.ID); {
		case IsGone(err) && s.Now().Sub(claimedAt) < claimTTL:
			return errPending(contract.OperatorAction{ID: latest.ID, By: "an operator"})
		case err != nil && !IsGone(err):
			return err
		case other.State == contract.ActionStateWaiting:
			return errPending(other.Action)
		}
	}
	return claims.Append(ctx, sdk.Append{Name: entryRequested, Variables: claim{a.ID}, Sequence: int32(len(entries)) + 1})
}
