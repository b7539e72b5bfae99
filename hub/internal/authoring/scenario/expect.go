package scenario

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

// check returns the differences from an expectation. An incident that it does not name is one.
func (r *run) check(ctx context.Context, want *expectation) (problems []string) {
	report := func(format string, args ...any) { problems = append(problems, fmt.Sprintf(format, args...)) }
	latest := r.latest()
	paid, err := r.read(ctx, latest)
	if err != nil {
		return []string{"the instance has passed its retention"}
	}
	view, status := paid.view, paid.status()
	state := string(status.State)
	switch {
	case len(r.orders) == 0:
		state = "unknown, because timers start the flow"
	case latest.key.API == journal.APIProcess && latest.plain && view.Ended && !view.Completed:
		state = string(contract.AgreementCancelled)
	case latest.plain:
		state = map[bool]string{true: "COMPLETED", false: "ACTIVE"}[view.Ended]
	case latest.rejection != "" && want.State == "" && want.Payments == nil:
		report("the hub has rejected the order: %s", latest.rejection)
	}
	if want.State != "" && !strings.EqualFold(want.State, state) {
		report("the state is %s, want %s", strings.TrimSuffix(state+" ("+strings.TrimPrefix(string(status.Code)+": "+status.Reason, ": ")+")", " ()"), want.State)
	}
	if want.Code != "" && want.Code != string(status.Code) {
		report("the code is %q, want %q", status.Code, want.Code)
	}
	if charged, err := feeOf(view); want.Fee != "" && err != nil {
		report("the fees have no sum, so expect legs instead: %v", err)
	} else if want.Fee != "" && !sameAmount(charged, want.Fee) {
		report("the fee is %s, want %s", charged, want.Fee)
	}
	var variables map[string]any
	decoder := json.NewDecoder(bytes.NewReader(view.Variables))
	decoder.UseNumber()
	_ = decoder.Decode(&variables) // the engine wrote them
	for _, name := range sortedKeys(want.Variables) {
		if !matches(variables[name], want.Variables[name]) {
			got, _ := json.Marshal(variables[name])
			wanted, _ := json.Marshal(want.Variables[name])
			report("the variable %s is %s, want %s", name, got, wanted)
		}
	}
	return slices.Concat(problems, checkLegs(paid.Payment, want.Legs), r.checkPayments(ctx, want.Payments),
		r.checkStarted(ctx, want.Started), r.checkQuestions(ctx, want.Asks), r.checkBooks(ctx, want), r.checkPath(want))
}

// checkPayments compares the states of all orders.
func (r *run) checkPayments(ctx context.Context, want []string) []string {
	if got := r.states(ctx); want != nil && !slices.EqualFunc(got, want, strings.EqualFold) {
		return []string{fmt.Sprintf("the payments are %v, want %v", got, want)}
	}
	return nil
}

// feeOf is the sum of the fee legs.
func feeOf(view sdk.InstanceView) (sum money.Amount, err error) {
	for _, l := range journal.Read(view).Legs {
		if l.Bearer != "" && err == nil {
			sum.Currency = cmp.Or(sum.Currency, l.Amount.Currency)
			sum, err = sum.Add(l.Amount)
		}
	}
	return sum, err
}

// checkLegs also reports a leg that is not expected, because it moves money that the case does not know of.
func checkLegs(p *payment.Payment, want map[string]legExpectation) (problems []string) {
	if len(want) == 0 {
		return nil
	}
	for i := range p.Legs {
		l := &p.Legs[i]
		wanted, expected := want[l.ID]
		if !expected {
			problems = append(problems, fmt.Sprintf("the leg %s, a %s of %s, is not expected", l.ID, l.Side, l.Amount))
		}
		if wanted.Amount != "" && !sameAmount(l.Amount, wanted.Amount) {
			problems = append(problems, fmt.Sprintf("the amount of leg %s is %s, want %s", l.ID, l.Amount, wanted.Amount))
		}
		if wanted.Account != "" && wanted.Account != l.Account {
			problems = append(problems, fmt.Sprintf("the account of leg %s is %q, want %q", l.ID, l.Account, wanted.Account))
		}
		if rail := railOf(p, l); wanted.Rail != "" && wanted.Rail != rail {
			problems = append(problems, fmt.Sprintf("the rail of leg %s is %q, want %q", l.ID, rail, wanted.Rail))
		}
		if state := string(p.State(l)); wanted.State != "" && !strings.EqualFold(wanted.State, state) {
			problems = append(problems, fmt.Sprintf("the leg %s is %s, want %s", l.ID, state, wanted.State))
		}
	}
	for _, id := range sortedKeys(want) {
		if p.Leg(id) == nil {
			problems = append(problems, "the payment has no leg "+id)
		}
	}
	return problems
}

// railOf returns the rail of a leg's latest operation, because a payout may fall back along its route.
func railOf(p *payment.Payment, l *payment.Leg) string {
	for _, o := range slices.Backward(p.Operations) {
		if o.Leg == l.ID && o.Rail != "" {
			return o.Rail
		}
	}
	return l.Rail
}

func (r *run) checkBooks(ctx context.Context, want *expectation) (problems []string) {
	for _, name := range sortedKeys(merged(want.Balances, want.Held)) {
		balance, err := r.books.balance(ctx, name)
		if err != nil {
			problems = append(problems, err.Error())
			continue
		}
		if wanted, ok := want.Balances[name]; ok && !sameAmount(balance.Ledger, wanted) {
			problems = append(problems, fmt.Sprintf("the balance of %s is %s, want %s", name, balance.Ledger, wanted))
		}
		// An open hold is a failure unless it is expected.
		if wanted := cmp.Or(want.Held[name], "0"); !sameAmount(balance.Held, wanted) {
			problems = append(problems, fmt.Sprintf("%s is held on %s, want %s", balance.Held, name, wanted))
		}
	}
	return problems
}

func (r *run) checkPath(want *expectation) (problems []string) {
	for _, id := range slices.Concat(want.Visited, want.NotVisited) {
		switch wanted := slices.Contains(want.Visited, id); {
		case !r.suite.defines(id):
			problems = append(problems, fmt.Sprintf("no flow has an element %q", id))
		case wanted && !r.visited[id]:
			problems = append(problems, id+" was not visited")
		case !wanted && r.visited[id]:
			problems = append(problems, id+" was visited")
		}
	}
	incidents := slices.Sorted(maps.Values(r.incidents))
	others := slices.DeleteFunc(slices.Clone(incidents), func(text string) bool { return want.Incident != "" && strings.Contains(text, want.Incident) })
	if want.Incident != "" && len(others) == len(incidents) {
		problems = append(problems, fmt.Sprintf("no incident contains %q", want.Incident))
	}
	for _, text := range others {
		problems = append(problems, "incident at "+text)
	}
	return problems
}

// waiting describes the open work, which is the usual cause of a failure.
func (r *run) waiting() (notes []string) {
	for _, w := range r.open {
		notes = append(notes, fmt.Sprintf("note: %s is waiting (%s)", w.element, cmp.Or(w.jobType, "user task")))
	}
	for _, request := range r.places.waiting {
		notes = append(notes, "note: "+request.name+" is waiting (operation)")
	}
	return notes
}

// sameAmount compares with "10.5" or "10.50 USD".
func sameAmount(got money.Amount, want string) bool {
	if amount, err := parseAmount(want); err == nil {
		return amount == got || amount.Minor == 0 && got == money.Amount{}
	}
	return sameNumber(got.Decimal(), want)
}

func sameNumber(a, b string) bool {
	x, xOK := new(big.Rat).SetString(a)
	y, yOK := new(big.Rat).SetString(b)
	return xOK && yOK && x.Cmp(y) == 0
}

// matches compares JSON values. An object may have more fields than the expected one.
func matches(got, want any) bool {
	switch want := want.(type) {
	case map[string]any:
		fields, ok := got.(map[string]any)
		return ok && !slices.ContainsFunc(sortedKeys(want), func(name string) bool { return !matches(fields[name], want[name]) })
	case []any:
		items, ok := got.([]any)
		return ok && slices.EqualFunc(items, want, matches)
	case json.Number:
		number, ok := got.(json.Number)
		return ok && sameNumber(string(number), string(want))
	}
	return got == want
}
