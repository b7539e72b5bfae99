package places

import (
	"context"
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/execution/repost"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/auth"
)

// Attributes is the request of [Kinds.SetAttributes].
type Attributes struct {
	AccountChange
	Attributes map[string]string `json:"accountAttributes"`
}

// SetAttributes replaces the attributes of an account of a built-in ledger. They select its limits, so a change needs a checker.
func (k *Kinds) SetAttributes() action.Kind[Attributes] {
	return action.Kind[Attributes]{
		Rules: action.Rules{
			Name: contract.ActionSetAttributes, Needs: auth.Repair, Approval: action.UnderMakerChecker, Restore: action.Unaffected,
			Moves: action.NoMoney,
		},
		Plan:   k.planAttributes,
		Effect: attributesEffect,
		Run: k.onLedger(func(ctx context.Context, books *ledger.Ledger, a contract.OperatorAction, account ams.Account) (string, error) {
			attributes, err := repost.Attributes(a)
			if err != nil {
				return "", err
			}
			return "the attributes are set", books.SetAttributes(ctx, account, attributes)
		}),
	}
}

const (
	maxAttributes     = 16
	maxAttributeValue = 128
)

var attributeName = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9_]{0,63}$`)

func (k *Kinds) planAttributes(ctx context.Context, caller action.Caller, r Attributes) (plan action.Plan, err error) {
	if r.Attributes == nil || len(r.Attributes) > maxAttributes {
		return plan, action.Invalid("accountAttributes must be an object of at most %d strings; an empty one removes all", maxAttributes)
	}
	for name, value := range r.Attributes {
		if !attributeName.MatchString(name) {
			return plan, action.Invalid("the attribute %q needs a name of letters, digits and underscores", action.Short(name))
		}
		if value == "" || !action.Printable(value, maxAttributeValue) {
			return plan, action.Invalid("the attribute %s needs a value of 1 to %d bytes", name, maxAttributeValue)
		}
	}
	if plan, err = k.planAccountChange(ctx, caller, r.AccountChange); err == nil {
		plan.Details.Variables, err = json.Marshal(map[string]any{"accountAttributes": r.Attributes})
	}
	return plan, err
}

func attributesEffect(_ context.Context, a contract.OperatorAction) (action.Effect, error) {
	var pairs []string
	attributes, err := repost.Attributes(a)
	if err != nil {
		return action.Effect{}, err
	}
	for _, name := range slices.Sorted(maps.Keys(attributes)) {
		pairs = append(pairs, name+"="+attributes[name])
	}
	if len(pairs) == 0 {
		return action.Describe("the account loses its attributes, and gets the limits of every value"), nil
	}
	return action.Describe("the account's attributes are replaced by %s", strings.Join(pairs, ", ")), nil
}
