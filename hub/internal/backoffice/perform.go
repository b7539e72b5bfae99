package backoffice

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/internal/auth"
)

// apiAction is the namespace of actions' idempotency keys. It never changes.
const apiAction = "operatorAction"

// maxTargets bounds what one action is done to.
const maxTargets = 1000

// answerTime is how long a caller waits to be told what came of an action; it is carried out all the same.
const answerTime = 8 * time.Second

// headerCorrelation is the caller's own id of a request: a repeat with it acts once.
const headerCorrelation = "X-CorrelationID"

// Preview says what an action would do.
type Preview struct {
	Kind contract.ActionKind `json:"kind"`
	// Touches is how many payments, instances or incidents the action is about.
	Touches int                     `json:"touches"`
	Targets []contract.ActionTarget `json:"targets"`
	// Approval says that a second person would have to agree.
	Approval bool `json:"approval"`
	// Effect is what would happen, in a sentence.
	Effect string `json:"effect"`
}

// plan is an action that was asked for and checked.
type plan struct {
	kind    contract.ActionKind
	reason  string
	effect  string // a sentence for the preview and the approver
	targets []contract.ActionTarget
	details contract.ActionDetails
	// approval makes a second person agree, whatever the configuration says.
	approval bool
	// check keeps a dry run from showing an effect that the action cannot have. It may be nil. A real request skips it, because that
	// may repeat an action which has had its effect, and the action checks the same again.
	check func(context.Context) error
}

// keyOfAction is the idempotency key of an action, and how it is found again.
func keyOfAction(id string) sdk.OnceKey {
	return sdk.OnceKey{Tenant: "operations", API: apiAction, Key: id}
}

// perform has an action carried out and gives what came of it, or where it stands after some seconds. With ?dryRun=true it
// only says what would happen.
func (a *API) perform(r *request, p plan) (any, error) {
	reason, err := because(p.reason)
	if err != nil {
		return nil, err
	}
	q, err := r.query("dryRun")
	if err != nil {
		return nil, err
	}
	dry, err := q.flag("dryRun")
	if err != nil {
		return nil, err
	}
	switch {
	case len(p.targets) == 0:
		return nil, refuse(http.StatusNotFound, "check the current state: it may have been resolved or have ended", "there is nothing to %s", p.kind)
	case len(p.targets) > maxTargets:
		return nil, refuse(http.StatusUnprocessableEntity, "narrow the filter", "the action has more than %d targets", maxTargets)
	}
	if dry && p.check != nil {
		if err := p.check(r.Context()); err != nil {
			return nil, err
		}
	}
	if dry {
		auth.NoteEffect(r.Context(), "nothing is changed: a dry run of %s", p.kind)
		return Preview{p.kind, len(p.targets), p.targets, p.approval || a.needsApproval(p.kind, p.details), p.effect}, nil
	}
	id, err := r.actionID()
	if err != nil {
		return nil, err
	}
	effect, _, _ := strings.Cut(p.effect, "\n") // Further lines repeat the details, such as a change of the settings.
	now, err := a.start(r.Context(), contract.OperatorAction{
		ID: id, Kind: p.kind, By: r.actor, Reason: reason, Targets: p.targets, Approval: p.approval, Effect: effect, ActionDetails: p.details,
	}, slices.Concat([]byte(r.Method+" "+r.URL.Path+"\x00"), r.body))
	return standing(now), err
}

// alone refuses what somebody asked for already and what waits for a second person: two yeses would do it twice. Only the store knows.
func (a *API) alone(ctx context.Context, action contract.OperatorAction) error {
	if a.store == nil {
		return nil
	}
	for _, t := range action.Targets[:min(len(action.Targets), 10)] {
		target := cmp.Or(t.TransactionID, t.Message, t.Batch, t.Break)
		if t.Statement != nil {
			target = t.Statement.Run
		}
		if key := cmp.Or(t.Incident, t.Instance); target == "" && key != 0 {
			target = strconv.FormatInt(key, 10)
		}
		if target == "" { // the store has no name for a place, and its outage must not keep an operator from pausing one
			continue
		}
		waiting, err := ops.NewJournal(a.store).Actions(ctx, ops.ActionFilter{State: string(contract.ActionStateWaiting), Kind: string(action.Kind), Target: target}, ops.Page{Limit: 1})
		if err != nil {
			return err
		}
		for _, other := range waiting.Items {
			if other.Action.ID != action.ID {
				return refuse(http.StatusConflict, "approve or refuse that one first", "%s already requested this: action %s is pending approval", other.Action.By, other.Action.ID)
			}
		}
	}
	return nil
}

// actionID names the action: by the caller's own id, so that a repeated click is the same action, else anew.
func (r *request) actionID() (string, error) {
	own := r.Header.Get(headerCorrelation)
	switch {
	case own == "":
		return uuid.NewString(), nil
	case !printable(own, 128):
		return "", wrong("%s must be printable text of at most 128 bytes", headerCorrelation)
	}
	return uuid.NewSHA1(uuid.Nil, []byte(apiAction+"\x00"+r.actor+"\x00"+own)).String(), nil
}

// start submits an action and waits for its result, or until it needs approval.
func (a *API) start(ctx context.Context, action contract.OperatorAction, request []byte) (ops.Action, error) {
	if err := a.submit(ctx, action, request); err != nil {
		return ops.Action{}, err
	}
	return a.follow(ctx, action.ID, func(s contract.ActionState) bool { return s != contract.ActionStateRunning })
}

// submit writes an action into the log, as an instance. Every operator action passes through it. A different request with the same
// id is rejected.
func (a *API) submit(ctx context.Context, action contract.OperatorAction, request []byte) error {
	if err := a.assignTenant(ctx, &action); err != nil {
		return err
	}
	action.At = a.now().UTC().Truncate(time.Millisecond)
	if access, ok := auth.FromContext(ctx); ok {
		action.Subject, action.Owner = access.ID, access.Owner
	}
	action.Approval = action.Approval || a.needsApproval(action.Kind, action.ActionDetails)
	if action.Approval {
		if err := a.alone(ctx, action); err != nil {
			return err
		}
		action.Until = a.now().UTC().Add(a.approvalTime).Truncate(time.Second)
	}
	hash := sha256.Sum256(request)
	once := sdk.Once{
		OnceKey: keyOfAction(action.ID), BodyHash: hash[:], ProcessID: contract.OperatorActionFlow, Variables: contract.ActionRecord{Action: action},
	}
	_, _, err := a.engine.CreateOnce(ctx, once)
	if flow, ready := flows.Find(contract.OperatorActionFlow); ready && gone(err) { // an engine without payments has none of the ready flows
		if _, err = a.engine.Deploy(ctx, sdk.Resource{Name: flows.BuiltInFolder + flow.File, Content: flow.BPMN()}); err == nil {
			_, _, err = a.engine.CreateOnce(ctx, once)
		}
	}
	if errors.Is(err, sdk.ErrKeyReused) {
		return refuse(http.StatusConflict, "use a new one", "%s was already used for a different action", headerCorrelation)
	}
	if err != nil {
		return err
	}
	auth.NoteEffect(ctx, "action %s is requested: %s", action.ID, action.Kind) // its own records have the targets and the result
	a.log.Info("operator action", "action", action.Kind, "id", action.ID, "by", action.By, "targets", len(action.Targets), "approval", action.Approval)
	return a.recordBatchApproval(ctx, action)
}

// standing is the answer about an action: with status 202 while it is not over.
func standing(now ops.Action) any {
	if !now.State.Final() {
		return accepted{now}
	}
	return now
}

// follow waits until an action has got far enough, and gives it as it stands then.
func (a *API) follow(ctx context.Context, id string, enough func(contract.ActionState) bool) (now ops.Action, err error) {
	err = eventually(ctx, answerTime, func(ctx context.Context) (_ bool, err error) {
		found, err := a.action(ctx, id)
		if err != nil {
			return false, err
		}
		now = found
		return enough(now.State), nil
	})
	if now.Action.ID != "" { // it is in the log, whatever the last look said
		err = nil
	}
	return now, err
}

// action reads an action at the engine: it is never behind.
func (a *API) action(ctx context.Context, id string) (ops.Action, error) {
	view, err := a.engine.Lookup(ctx, keyOfAction(id))
	if err != nil {
		return ops.Action{}, err
	}
	found := ops.Action{InstanceKey: view.Key, ChangedAt: view.CreatedAt.UnixMilli()}
	if !view.EndedAt.IsZero() {
		found.ChangedAt = view.EndedAt.UnixMilli()
	}
	if err := json.Unmarshal(view.Variables, &found.ActionRecord); err != nil {
		return found, err
	}
	if checkTenant(ctx, found.Action.Tenant) != nil {
		return ops.Action{}, ops.ErrNotFound
	}
	found.State = found.ActionRecord.State(view.Ended)
	return found, nil
}
