package breaks

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/ops"
)

// Settlement is the request of [Kinds.Settle]. It names a message of the exception queue, or else breaks.
type Settlement struct {
	Selection
	How     contract.InboxAction
	Message string
	Attach  contract.Attachment
}

// Settle resolves a message that correlated with no payment, or a break.
func (k *Kinds) Settle() action.Kind[Settlement] {
	return action.Kind[Settlement]{
		Rules: action.Rules{
			Name: contract.ActionSettle, Needs: auth.Money, Approval: action.IfListed, Restore: action.WithItsPayment, Moves: action.Money,
		},
		Plan: func(ctx context.Context, _ action.Caller, r Settlement) (action.Plan, error) {
			if r.Message != "" {
				return k.planMessage(ctx, r)
			}
			return k.planBreaks(ctx, r)
		},
		Effect: k.settlementEffect,
		Run: func(ctx context.Context, a contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
			if t.Break != "" && a.Settle == contract.InboxDismiss {
				return k.dismissBreak(ctx, a, t)
			}
			return k.settle(ctx, a, t)
		},
		Inputs: k.settlementInputs,
		Outline: func(ctx context.Context, r Settlement) (action.Plan, error) {
			r.Attach.Target = "any" // Only the run looks at it.
			return k.planMessage(ctx, r)
		},
	}
}

// settlementInputs also keeps a settlement from being offered that the exception queue would reject.
func (k *Kinds) settlementInputs(ctx context.Context, r Settlement) ([]string, error) {
	switch {
	case r.How == contract.InboxAttach && r.Attach.Target == "":
		return []string{"target"}, nil
	case r.Message == "", k.Exceptions == nil, r.How != contract.InboxCompensate && r.How != contract.InboxRefund:
		return nil, nil
	}
	m, err := k.Store.InboundMessage(ctx, r.Message)
	if err != nil {
		return nil, err
	}
	view, err := k.Payments.Engine.LookupInstance(ctx, m.Status.Instance)
	if action.IsGone(err) {
		return nil, action.Conflict("dismiss the message", "the message belongs to no payment that the engine has")
	}
	if err != nil {
		return nil, err
	}
	if obstacle := k.Exceptions.Obstacle(r.How, *m.Message, view); obstacle != "" {
		return nil, action.Conflict("see payhub inbox show", "%s", obstacle)
	}
	return nil, nil
}

// settleEffects say what is done about a message from outside.
var settleEffects = map[contract.InboxAction]string{
	contract.InboxAttach:     "the message is correlated to the target as if it had arrived in time",
	contract.InboxCompensate: "a late posting debits the payer or, if a provider collected the money, credits the payee",
	contract.InboxRefund:     "the payee's credit is reversed, if the account is at this hub",
	contract.InboxDismiss:    "no money moves: the message leaves the exception queue and stays in the log",
}

var breakEffects = map[contract.InboxAction]string{
	contract.InboxCompensate: settleEffects[contract.InboxCompensate],
	contract.InboxRefund:     "the payee's credit is reversed",
	contract.InboxDismiss:    "no money moves: the break is closed, although the records may still disagree",
}

func (k *Kinds) planMessage(ctx context.Context, r Settlement) (plan action.Plan, err error) {
	switch {
	case k.Exceptions == nil:
		return plan, action.Unsupported("configure hub.tenants", "this hub has no tenants, so it has no exception queue")
	case CheckSettlement(r.How) != nil:
		return plan, CheckSettlement(r.How)
	case r.How == contract.InboxAttach && r.Attach.Target == "":
		return plan, action.Incomplete("set target to a correlation key or a process instance key", "target is missing")
	}
	instance := k.storedMessage(ctx, r.Message).Status.Instance // With it, the action shows at the payment too.
	plan = action.Plan{
		Reason: r.Reason, Targets: []contract.ActionTarget{{Message: r.Message, Instance: instance}},
		Details: contract.ActionDetails{Settle: r.How},
	}
	if r.How == contract.InboxAttach {
		plan.Details.Attach, plan.AnyTenant = &r.Attach, true // Its correlation key can be any tenant's.
	}
	return plan, nil
}

func (k *Kinds) planBreaks(ctx context.Context, r Settlement) (action.Plan, error) {
	cases, err := k.selected(ctx, r.Selection)
	if err != nil {
		return action.Plan{}, err
	}
	movesMoney := r.How != contract.InboxDismiss
	plan := action.Plan{Reason: r.Reason, Approval: movesMoney, Details: contract.ActionDetails{Settle: r.How}}
	for _, c := range cases {
		if !slices.Contains(c.Actions, r.How) {
			return plan, action.Conflict("see its actions in GET /api/v1/breaks/{id}",
				"%s does not fit break %s, which is %s and of the kind %s: the actions that fit are %s",
				r.How, c.ID, c.State, c.Break.Kind, fittingActions(c))
		}
		if c.Break.Kind == ops.BreakSuspense { // Its dismissal makes the day CLEAN, although money may be missing.
			plan.Approval = true
		}
		target := contract.ActionTarget{Break: c.ID, Message: c.Break.InboxKey, Instance: c.Break.InstanceKey}
		if !movesMoney { // Money moves for the tenant whose flow ran the payment, which its entry in the exception queue names.
			target.Tenant = c.Tenant
		}
		plan.Targets = append(plan.Targets, target)
	}
	return plan, nil
}

// fittingActions lists the actions that a break accepts. Any break can be assigned and noted.
func fittingActions(c ops.BreakCase) string {
	var names []string
	for _, how := range c.Actions {
		names = append(names, string(how))
	}
	return strings.Join(append(names, "assign", "note"), ", ")
}

func (k *Kinds) settlementEffect(ctx context.Context, a contract.OperatorAction) (action.Effect, error) {
	if a.TypedEffect != nil { // A message never changes, and the store may have lagged at the request or be down now.
		return action.Effect{ActionEffect: *a.TypedEffect}, nil
	}
	isBreak := a.Targets[0].Break != ""
	e := action.Describe("%s", settleEffects[a.Settle])
	if isBreak {
		e.Sentence = breakEffects[a.Settle]
	}
	for _, t := range a.Targets {
		m := k.storedMessage(ctx, t.Message)
		if a.Settle != contract.InboxDismiss && m.Facts.Amount.Value != "" {
			e.Movements = append(e.Movements, contract.EffectMovement{Amount: m.Facts.Amount})
		}
		if isBreak || m.Name == "" {
			continue
		}
		e.Sentence += strings.TrimSpace(fmt.Sprintf("; the message is %q %s %s",
			action.Short(m.Name), m.Facts.Amount.Value, m.Facts.Amount.Currency))
		if m.Name == refund.MessageOpenReturn {
			e.Warn(contract.EffectWarning{Code: "return-not-booked"},
				"; this books no return, so a real one stays missing from the account, and a refund can pay its money again")
		}
	}
	return e, nil
}

// storedMessage returns the zero value if the store is behind or away. The engine knows the message all the same.
func (k *Kinds) storedMessage(ctx context.Context, key string) ops.Inbound {
	if k.Store == nil || key == "" {
		return ops.Inbound{}
	}
	m, err := k.Store.InboundMessage(ctx, key)
	if err != nil {
		return ops.Inbound{}
	}
	return m
}

func (k *Kinds) settle(ctx context.Context, a contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
	if k.Exceptions == nil {
		return action.Failed("this hub has no tenants, so it has no exception queue"), nil
	}
	d := contract.InboxDecision{Action: a.Settle, By: a.By, Note: a.Reason, ActionID: a.ID}
	if a.Attach != nil {
		d.Attachment = *a.Attach
	}
	got, settled, err := k.Exceptions.Decide(ctx, t.Message, d)
	switch {
	case action.IsGone(err):
		return action.Gone(action.Failed("message %s is not in the exception queue; it may have been resolved", t.Message)), nil
	case err != nil:
		return contract.ActionItem{}, err
	case !settled:
		return action.Failed("%s", got), nil
	}
	return action.Succeeded("%s", got), nil
}

// dismissBreak closes a break, and its entry in the exception queue if that is still there. The store closes it when it gets the result.
func (k *Kinds) dismissBreak(ctx context.Context, a contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
	if t.Message != "" && k.Exceptions != nil {
		item, err := k.settle(ctx, a, t)
		if err != nil || !item.Done && !item.Gone {
			return item, err
		}
	}
	return action.Succeeded("the break is closed"), nil
}

// CheckSettlement rejects an unknown way to settle a message.
func CheckSettlement(how contract.InboxAction) error {
	if settleEffects[how] == "" {
		return action.NotFound("use attach, compensate, refund or dismiss", "unknown action")
	}
	return nil
}
