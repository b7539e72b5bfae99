package action

import (
	"context"
	"crypto/sha256"
	"errors"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/auth"
)

// MaxTargets bounds the targets of one action.
const MaxTargets = 1000

// ErrIDReused means that the caller's id already names an action with another request.
var ErrIDReused = errors.New("the id was already used for a different action")

// Caller is who makes a request.
type Caller struct {
	Name string
	// May returns an error if the caller lacks a permission.
	May func(auth.Action) error
	// ActionID is the id that the action gets. Fingerprint has the request's bytes, which tell a repeat from another request.
	ActionID    string
	Fingerprint []byte
	// Order has the request's bytes without its reason. Previewed is the id of the [Preview] that it confirms, and may be empty.
	Order     []byte
	Previewed string
	// DryRun is true if the request will not be stored. The service sets it.
	DryRun bool
}

// Authorized is the May of a caller whose entrance has checked the permissions.
func Authorized(auth.Action) error { return nil }

// draft is an action that has passed its kind's checks, and is not stored yet.
type draft struct {
	contract.OperatorAction
	effect    Effect
	anyTenant bool
}

// Submit stores the action of a request under the caller's id. A repeat stores nothing, also if the action's own effect is why the
// request would now be rejected.
func (s *Service) Submit(ctx context.Context, caller Caller, r Request) error {
	d, err := s.prepare(ctx, caller, r)
	if err == nil {
		err = s.priceAndCheck(ctx, caller, &d)
	}
	if err == nil {
		err = s.admit(ctx, &d)
	}
	if err == nil {
		err = s.claimTarget(ctx, d.OperatorAction)
	}
	if err == nil {
		return s.store(ctx, d.OperatorAction, caller.Fingerprint)
	}
	if rejection, ok := errors.AsType[*Error](err); !ok || rejection.Code == CodeForbidden {
		return err
	}
	first, lookupErr := s.Get(ctx, caller.ActionID)
	if lookupErr != nil {
		return err
	}
	return s.store(ctx, first.Action, caller.Fingerprint)
}

// prepare applies the checks that a preview, an offer and a request share.
func (s *Service) prepare(ctx context.Context, caller Caller, r Request) (draft, error) {
	kind, err := s.permitted(caller, r.Kind)
	if err != nil {
		return draft{}, err
	}
	plan, err := r.Plan(ctx, caller)
	if err != nil {
		return draft{}, err
	}
	d, err := s.draftOf(kind, caller, plan)
	if err != nil || len(d.Targets) == 0 {
		return d, err
	}
	d.effect, err = kind.effect(ctx, d.OperatorAction)
	return d, err
}

func (s *Service) permitted(caller Caller, name contract.ActionKind) (declared, error) {
	kind, err := s.kind(name)
	if err != nil {
		return kind, err
	}
	if err := caller.May(kind.Needs); err != nil {
		return kind, Forbidden("contact your administrator", "this needs the permission %q: %v", kind.Needs, err)
	}
	return kind, nil
}

func (s *Service) draftOf(kind declared, caller Caller, plan Plan) (draft, error) {
	reason, err := CheckReason(plan.Reason)
	switch {
	case err != nil:
		return draft{}, err
	case len(plan.Targets) == 0 && !plan.MayBeEmpty:
		return draft{}, NotFound("check the current state: it may have been resolved or have ended", "there is nothing to %s", kind.Name).
			Coded("nothing-to-do")
	case len(plan.Targets) > MaxTargets:
		return draft{}, Unprocessable("narrow the filter", "the action has more than %d targets", MaxTargets)
	}
	return draft{anyTenant: plan.AnyTenant, OperatorAction: contract.OperatorAction{
		ID: caller.ActionID, Kind: kind.Name, By: caller.Name, Reason: reason, Targets: plan.Targets, ActionDetails: plan.Details,
		Approval: plan.Approval || s.needsApproval(kind.Rules, plan.Details),
	}}, nil
}

// admit completes a draft with its requester, its tenant and its deadline, or rejects it.
func (s *Service) admit(ctx context.Context, d *draft) error {
	if err := s.assignTenant(ctx, d); err != nil {
		return err
	}
	d.At = s.Now().UTC().Truncate(time.Millisecond)
	d.Effect, _, _ = strings.Cut(d.effect.Sentence, "\n")
	d.TypedEffect = &d.effect.ActionEffect
	if access, ok := auth.FromContext(ctx); ok {
		d.Subject, d.Owner = access.ID, access.Owner
	}
	if !d.Approval {
		return nil
	}
	if d.effect.Obstacle != "" {
		return Conflict("fix the cause, and request it again", "the action cannot succeed: %s", d.effect.Obstacle).With(d.effect.Failure)
	}
	d.Until = s.Now().UTC().Add(s.ApprovalTime).Truncate(time.Second)
	return s.checkNotPending(ctx, d.OperatorAction)
}

// store writes an action into the log. Every action passes through it.
func (s *Service) store(ctx context.Context, a contract.OperatorAction, fingerprint []byte) error {
	hash := sha256.Sum256(fingerprint)
	once := sdk.Once{
		OnceKey: KeyOf(a.ID), BodyHash: hash[:], ProcessID: contract.OperatorActionFlow, Variables: contract.ActionRecord{Action: a},
	}
	_, _, err := s.Engine.CreateOnce(ctx, once)
	if flow, builtIn := flows.Find(contract.OperatorActionFlow); builtIn && IsGone(err) { // An engine without tenants has no built-in flows.
		if _, err = s.Engine.Deploy(ctx, sdk.Resource{Name: flows.BuiltInFolder + flow.File, Content: flow.BPMN()}); err == nil {
			_, _, err = s.Engine.CreateOnce(ctx, once)
		}
	}
	if errors.Is(err, sdk.ErrKeyReused) {
		return ErrIDReused
	}
	if err != nil {
		return err
	}
	auth.NoteEffect(ctx, "action %s is requested: %s", a.ID, a.Kind) // Its own records have the targets and the result.
	s.Log.Info("operator action", "action", a.Kind, "id", a.ID, "by", a.By, "targets", len(a.Targets), "approval", a.Approval)
	if submitted := s.kinds[a.Kind].submitted; submitted != nil {
		return submitted(ctx, a)
	}
	return nil
}
