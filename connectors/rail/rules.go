package rail

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// RuleDeclarer is a Rail that knows which parties and amounts its provider rejects. payhub sends it no operation that breaks
// a rule: the payment takes another rail, or is rejected before any hold. The refund of a whole receipt is exempt.
type RuleDeclarer interface {
	// Rules is called for each payment, so it should not call the provider each time.
	Rules(ctx context.Context) (Rules, error)
}

// Rules has the rule of each kind of operation.
type Rules map[Kind]Rule

// Rule lists what a provider accepts. An empty list allows everything.
type Rule struct {
	Parties []PartyForm   `json:"parties,omitempty"`
	Amounts []AmountRange `json:"amounts,omitempty"`
}

// PartyForm is a form of identifiers.
type PartyForm struct {
	Type string `json:"partyIdType"`
	// Pattern is a regular expression in RE2 syntax that must match the whole identifier. Empty allows any.
	Pattern string `json:"pattern,omitempty"`
	// Hint describes the pattern to callers, and continues "must be".
	Hint string `json:"hint,omitempty"`
}

// AmountRange bounds the amounts in a currency. Each value is a decimal above zero, or empty.
type AmountRange struct {
	Currency string `json:"currency"`
	// Unit is the smallest unit that the provider moves, if that is not the currency's.
	Unit string `json:"unit,omitempty"`
	Min  string `json:"min,omitempty"`
	Max  string `json:"max,omitempty"`
}

// Part names what breaks a rule.
type Part string

// The parts.
const (
	PartType     Part = "partyIdType"
	PartID       Part = "partyIdentifier"
	PartAmount   Part = "amount"
	PartCurrency Part = "currency"
)

// Breach says how a part breaks a rule. Problem continues a sentence that begins with the part's name.
type Breach struct {
	Part    Part
	Problem string
}

// Check returns the breaches of a party and an amount. An error means that the rule itself is malformed.
func (r Rule) Check(party contract.Party, amount money.Amount) ([]Breach, error) {
	ofParty, err := r.checkParty(party)
	if err != nil {
		return nil, err
	}
	ofAmount, err := r.checkAmount(amount)
	return append(ofParty, ofAmount...), err
}

func (r Rule) checkParty(party contract.Party) ([]Breach, error) {
	var types, hints []string
	for _, form := range r.Parties {
		types = append(types, form.Type)
		if form.Type != party.Type {
			continue
		}
		pattern, err := compile(cmp.Or(form.Pattern, ".*"))
		if err != nil || pattern.MatchString(party.ID) {
			return nil, err
		}
		hints = append(hints, cmp.Or(form.Hint, "of the form "+form.Pattern))
	}
	switch {
	case len(hints) > 0:
		return []Breach{{PartID, mustBe(hints)}}, nil
	case len(types) > 0:
		return []Breach{{PartType, mustBe(types)}}, nil
	}
	return nil, nil
}

// compiled has the patterns that rails have declared, because a batch applies the same one to each of its rows.
var compiled sync.Map

func compile(pattern string) (*regexp.Regexp, error) {
	if known, found := compiled.Load(pattern); found {
		return known.(*regexp.Regexp), nil
	}
	whole, err := regexp.Compile("^(?:" + pattern + ")$")
	if err == nil {
		compiled.Store(pattern, whole)
	}
	return whole, err
}

func (r Rule) checkAmount(amount money.Amount) ([]Breach, error) {
	var currencies []string
	for _, allowed := range r.Amounts {
		if allowed.Currency == string(amount.Currency) {
			return allowed.check(amount)
		}
		currencies = append(currencies, allowed.Currency)
	}
	if len(currencies) > 0 {
		return []Breach{{PartCurrency, mustBe(currencies)}}, nil
	}
	return nil, nil
}

func (r AmountRange) check(amount money.Amount) (breaches []Breach, _ error) {
	for _, bound := range []struct {
		value, relation string
		broken          func(minor int64) bool
	}{
		{r.Unit, "a multiple of", func(unit int64) bool { return amount.Minor%unit != 0 }},
		{r.Min, "at least", func(least int64) bool { return amount.Minor < least }},
		{r.Max, "at most", func(most int64) bool { return amount.Minor > most }},
	} {
		if bound.value == "" {
			continue
		}
		parsed, err := money.Parse(bound.value, r.Currency)
		if err != nil {
			return nil, fmt.Errorf("%q: %w", bound.value, err)
		}
		if bound.broken(parsed.Minor) {
			breaches = append(breaches, Breach{PartAmount, fmt.Sprintf("must be %s %s", bound.relation, parsed)})
		}
	}
	return breaches, nil
}

func mustBe(choices []string) string {
	return "must be " + strings.Join(slices.Compact(choices), " or ")
}
