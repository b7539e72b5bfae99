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
	// Job tells a task that runs again from a job that is delivered again.
	Job int64 `json:"job"`
}

// Provenance says how a flow has added a leg.
type Provenance struct {
	// AddedBy is the task that has added the leg without giving it an id. Under strict checks, AddedByJob is the job of that task.
	AddedBy    string `json:"addedBy,omitempty"`
	AddedByJob int64  `json:"addedByJob,omitempty"`
	// MayBeCustomer is true under strict checks if the flow has chosen the account of a fee or an exchange.
	MayBeCustomer bool `json:"mayBeCustomer,omitempty"`
	// Unplaced is true for a split until a lookup has recorded its account system.
	Unplaced bool `json:"unplaced,omitempty"`
	// Replacement is set in the payee's leg once a split has taken its place.
	Replacement Replacement `json:"replacement,omitzero"`
}

// repeats reports whether an edit is the one that has added a leg.
func (o Provenance) repeats(first Provenance) bool {
	sameRun := o.AddedByJob == 0 || o.AddedByJob == first.AddedByJob
	return sameRun && o.AddedBy == first.AddedBy
}

func isStrict(t Terms) bool { return t.Strict && t.Ruleset().StrictEdits }

// provenance returns that of a leg with the id that the request has given.
func (in editInput) provenance(t Terms, id string) Provenance {
	if id != "" || !t.Ruleset().StrictEdits {
		return Provenance{}
	}
	return Provenance{AddedBy: in.Element + "#" + string(in.LoopCounter), AddedByJob: in.Job}
}

// checkNulls rejects a null where a default would take its place. FEEL gives null for a misspelt name, and for a text without quotes.
func (in editInput) checkNulls() error {
	var fields map[string]any
	if err := DecodeRequest(in.Request, &fields); err != nil {
		return err
	}
	// A split names a party or an account, so the other one may be null.
	party, _ := fields["party"].(map[string]any)
	for name, value := range party {
		fields["party."+name] = value
		delete(fields, "account")
	}
	delete(fields, "party")
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		if fields[name] == nil {
			return malformedError{fmt.Errorf(`request.%s is null: check its expression, or give "" for the default`, name)}
		}
	}
	return nil
}

// checkRate holds the owner's band for an exchange.
func checkRate(t Terms, sold, bought money.Amount) error {
	i := slices.IndexFunc(t.RateBands, func(b money.RateBand) bool { return b.To == string(bought.Currency) })
	switch {
	case !t.Ruleset().StrictEdits:
	case i < 0 && t.Strict:
		return fmt.Errorf("the tenant's checks.exchangeRates has no entry from %s to %s", sold.Currency, bought.Currency)
	case i >= 0 && !t.RateBands[i].Allows(sold, bought):
		return fmt.Errorf("%s for %s is outside the tenant's checks.exchangeRates", bought, sold)
	}
	return nil
}

// checkFees holds the owner's bound. The tariff of another institution does not count, because its hook has held that one's bound.
func checkFees(p *Payment) error {
	bound := maxFees(p)
	if !p.Terms.Ruleset().StrictEdits || bound.Currency == "" {
		return nil
	}
	total := money.Amount{Currency: bound.Currency}
	for _, l := range p.Legs {
		foreignTariff := l.ID == p.Terms.payeeFeeLeg() && l.Tenant != p.Terms.Owner()
		if l.Bearer == "" || foreignTariff {
			continue
		}
		var err error
		if total, err = total.Add(beforeExchange(p, l.Amount)); err != nil {
			return err
		}
	}
	if total.Minor > bound.Minor {
		if p.Terms.Ruleset().Refusals {
			return FeesAboveBound(total)
		}
		// This text may be in the status of a stored payment.
		return fmt.Errorf("the fees would be %s, and the tenant's fees.maxPercent and fees.maxFlat allow %s", total, bound)
	}
	return nil
}

// FeesAboveBound is the error of fees that exceed their tenant's bound. Customers read it, so it shows no setting.
func FeesAboveBound(fees money.Amount) error {
	return fmt.Errorf("fees of %s are too high for this amount", fees)
}

// beforeExchange returns a fee in the payer's currency, at the rate of the payment's exchange.
func beforeExchange(p *Payment, fee money.Amount) money.Amount {
	sold, bought := p.Leg(soldLeg), p.Leg(boughtLeg)
	if sold == nil || bought == nil || fee.Currency == sold.Amount.Currency {
		return fee
	}
	return money.Amount{Minor: scale(fee.Minor, sold.Amount.Minor, bought.Amount.Minor), Currency: sold.Amount.Currency}
}
