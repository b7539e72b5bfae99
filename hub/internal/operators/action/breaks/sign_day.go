package breaks

import (
	"context"
	"encoding/json"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/books/dayclose"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/auth"
)

// Signature is the request of [Kinds.SignDay].
type Signature struct {
	Reason string `json:"reason"`
	Tenant string `json:"-"`
	Date   string `json:"-"`
	// Run is the reconciliation whose figures the operator has checked. It may be empty.
	Run string `json:"reconciliationId"`
}

// SignDay closes a tenant's day, and its approval is the second signature. The action carries the figures, so the audit stream has what
// was signed.
func (k *Kinds) SignDay() action.Kind[Signature] {
	return action.Kind[Signature]{
		Rules: action.Rules{
			Name: contract.ActionSignDay, Needs: auth.Money, Approval: action.Always, Restore: action.Lost, Moves: action.NoMoney,
		},
		Plan:   k.planSignature,
		Effect: signatureEffect,
		Run:    k.closeDay,
	}
}

func (k *Kinds) planSignature(ctx context.Context, _ action.Caller, r Signature) (plan action.Plan, err error) {
	d, err := k.Day(ctx, r.Tenant, r.Date)
	switch {
	case err != nil:
		return plan, err
	case d.Signature != nil:
		return plan, action.Conflict("later changes are adjustments of the next day", "%s has signed this day already", d.Signature.SignedBy).
			Coded("day-signed")
	case d.Obstacle != "":
		return plan, action.Conflict("see docs/guides/operate/close-the-day.md", "the day cannot be signed: %s", d.Obstacle)
	case r.Run != "" && r.Run != d.Run:
		return plan, action.Conflict("check the figures again", "the day was reconciled again since run %s", action.Short(r.Run)).
			Coded("day-changed")
	}
	plan = action.Plan{Reason: r.Reason, Targets: []contract.ActionTarget{{Tenant: d.Tenant, Day: d.Date}}}
	d.OpenWork = new(k.OpenWork(ctx, d.Tenant))
	plan.Details.DayClose, err = json.Marshal(d.Figures)
	return plan, err
}

// signatureEffect reads the figures of the action, which are the ones that get signed whatever has changed since.
func signatureEffect(_ context.Context, a contract.OperatorAction) (action.Effect, error) {
	var figures dayclose.Figures
	if err := json.Unmarshal(a.DayClose, &figures); err != nil {
		return action.Effect{}, err
	}
	e := action.Describe("the figures of %s are fixed, and later changes become adjustments; open breaks: %d",
		figures.Date, figures.OpenBreaks)
	if figures.OpenBreaks > 0 {
		e.Warnings = append(e.Warnings, contract.EffectWarning{Code: "open-breaks", Count: int(figures.OpenBreaks)})
	}
	for _, difference := range figures.Differences() {
		e.Warn(contract.EffectWarning{Code: "position-differs"}, "; %s", difference)
	}
	return e, nil
}

// closeDay checks that an approved day still continues the last signed one. The store keeps the signature when it gets the result.
func (k *Kinds) closeDay(ctx context.Context, a contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
	var figures dayclose.Figures
	if json.Unmarshal(a.DayClose, &figures) != nil || !a.Approval {
		return action.Failed("the action has no figures, or no second signature"), nil
	}
	if k.Store != nil {
		calendar, err := k.Calendar(ctx, t.Tenant)
		if err != nil {
			return contract.ActionItem{}, action.Retry(err)
		}
		if last := calendar.LastSigned(); last != figures.Previous {
			return action.Failed("the last signed day is now %q, so these figures are out of date: prepare the day again", last), nil
		}
	}
	return action.Succeeded("%s of %s is closed", t.Day, t.Tenant), nil
}
