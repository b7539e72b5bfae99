package payment

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/payhub/payhub/flows/contract/money"
)

// editInput has the variables of an entry that adds a leg.
type editInput struct {
	Request json.RawMessage `json:"request"`
	// Element and LoopCounter tell another task, or another instance of a multi-instance task, from a task that runs again.
	Element     string          `json:"element"`
	LoopCounter json.RawMessage `json:"loopCounter"`
}

// addedBy returns [Leg.AddedBy] for the id that the request has given.
func (in editInput) addedBy(t Terms, id string) string {
	if id != "" || !t.Ruleset().StrictEdits {
		return ""
	}
	return in.Element + "#" + string(in.LoopCounter)
}

// checkNulls rejects a null where a default would take its place. FEEL gives null for a misspelt name, and for a text without quotes.
func (in editInput) checkNulls() error {
	var fields map[string]any
	if err := json.Unmarshal(in.Request, &fields); err != nil {
		return err
	}
	// A split names a party or an account, so the other one may be null.
	if fields["party"] != nil {
		delete(fields, "account")
	}
	delete(fields, "party")
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		if fields[name] == nil {
			return fmt.Errorf(`request.%s is null: check its expression, or give "" for the default`, name)
		}
	}
	return nil
}

// checkFees holds the owner's bound. The payee's tariff is that of another institution, and does not count.
func checkFees(p *Payment) error {
	bound := p.Terms.MaxFees
	if !p.Terms.Ruleset().StrictEdits || bound.Currency == "" {
		return nil
	}
	sold, bought := p.Leg(soldLeg), p.Leg(boughtLeg)
	total := money.Amount{Currency: bound.Currency}
	for _, l := range p.Legs {
		foreignTariff := l.ID == payeeTariffLeg && l.Tenant != p.Terms.Owner()
		if l.Bearer == "" || foreignTariff {
			continue
		}
		fee := l.Amount
		if fee.Currency != bound.Currency && sold != nil && bought != nil {
			fee = money.Amount{Minor: scale(fee.Minor, sold.Amount.Minor, bought.Amount.Minor), Currency: sold.Amount.Currency}
		}
		var err error
		if total, err = total.Add(fee); err != nil {
			return err
		}
	}
	if total.Minor > bound.Minor {
		return fmt.Errorf("the fees would be %s, and the tenant's fees.maxPercent and fees.maxFlat allow %s", total, bound)
	}
	return nil
}
