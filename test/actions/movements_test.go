//go:build integration || slow

package actions

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/payhub/payhub/flows/contract"
)

// balances has cents by tenant and account, such as greenbank/green-1.
type balances map[string]int64

// cents reads an amount with two decimals. Anything else gives a sum that no account has.
func cents(value any, path string) int64 {
	minor, err := strconv.ParseInt(strings.Replace(field(value, path), ".", "", 1), 10, 64)
	if err != nil {
		return math.MinInt32
	}
	return minor
}

// balances returns what is booked on every account of both ledgers.
func (s *scene) balances() balances {
	all := balances{}
	for _, tenant := range []string{"greenbank", "bluebank"} {
		for _, account := range s.do(staff, get("/api/v1/ledgers/"+tenant+"/accounts?limit=1000")).items() {
			all[tenant+"/"+field(account, "account")] = cents(account, "balance")
		}
	}
	return all
}

func (b balances) since(before balances) balances {
	changes := balances{}
	for account, balance := range b {
		if balance != before[account] {
			changes[account] = balance - before[account]
		}
	}
	return changes
}

// disagreement says how the changes of the balances differ from a preview's movements and fees, or returns "". The parties that a
// preview does not name, such as a batch's, must add up to the accounts that it does not name.
func (o outcome) disagreement(preview any, changes balances) string {
	if o.changes != nil {
		if sentence := field(preview, "effect"); !maps.Equal(changes, o.changes) || !strings.Contains(sentence, o.says) {
			return fmt.Sprintf("want %v, and %q in %q", o.changes, o.says, sentence)
		}
		return ""
	}
	movements, _ := lookUp(preview, "typedEffect.movements").([]any)
	fees, _ := lookUp(preview, "typedEffect.fees").([]any)
	if field(preview, "decision") == string(contract.DecideRejected) { // Its movements are those that will not happen.
		movements, fees = nil, nil
	}
	named, unnamed := balances{}, map[string]int64{"from": 0, "to": 0}
	for _, m := range slices.Concat(movements, fees) {
		for side, sign := range map[string]int64{"from": -1, "to": 1} {
			party, amount := lookUp(m, side), sign*cents(m, "amount.amount")
			switch {
			case field(party, "rail") != "":
			case field(party, "account") != "":
				named[field(party, "tenantId")+"/"+field(party, "account")] += amount
			case slices.Contains([]string{"payer", "payee", "fee"}, field(party, "role")): // Any other role is an account of the journal.
				unnamed[side] += amount
			}
		}
	}
	others := map[string]int64{"from": 0, "to": 0}
	for account, change := range changes {
		if _, isNamed := named[account]; !isNamed {
			others["from"], others["to"] = others["from"]+min(change, 0), others["to"]+max(change, 0)
		}
	}
	var problems []string
	for account, want := range named {
		if changes[account] != want {
			problems = append(problems, fmt.Sprintf("%s was to change by %d", account, want))
		}
	}
	if !maps.Equal(others, unnamed) {
		problems = append(problems, fmt.Sprintf("other accounts were to lose %d and gain %d", -unnamed["from"], unnamed["to"]))
	}
	return strings.Join(problems, ", ")
}

func TestAPreviewMustHaveEveryMovement(t *testing.T) {
	const movement = `{"from":{"tenantId":"t","account":"a"},"to":{"role":"payee"},"amount":{"amount":"1.00"}}`
	preview := decode(`{"typedEffect":{"movements":[` + movement + `]}}`)
	for i, changes := range []balances{
		{"t/a": -100, "t/b": 100}, // Only this agrees.
		{"t/a": -150, "t/b": 100, "t/fees": 50},
		{"t/a": -100, "t/b": 100, "t/c": -50, "t/fees": 50},
		{},
	} {
		if problem := (outcome{}).disagreement(preview, changes); (problem == "") != (i == 0) {
			t.Errorf("%v gets %q", changes, problem)
		}
	}
}
