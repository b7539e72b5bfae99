package railtest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/platform/faultproxy"
)

var requestRules = []rule{
	{"the provider gets the amount in its unit", "", amountInUnit},
	{"the provider gets the party", "send the whole identifier, as a string", partySent},
	{
		"the provider gets the currency",
		"send the currency, or declare the provider's only one in rules, or reject every other", currencySent,
	},
}

var directionRule = rule{"the provider gets no payout for it", "send a collection to the provider's own route for that", differsFromPayout}

// observed is the end of a check that has passed, and shows what the rail has sent.
type observed string

// Error implements error.
func (o observed) Error() string { return string(o) }

// standOut turns the default amount into 37, which a request has for no other reason.
const standOut = 36

// adding returns the trial with further whole units in its amount.
func (t trial) adding(units int64) trial {
	t.Amount.Minor += units * oneUnit(t.Amount.Currency)
	return t
}

func oneUnit(currency money.Currency) int64 {
	places, _ := currency.Scale()
	minor := int64(1)
	for range places {
		minor *= 10
	}
	return minor
}

// sendObserved sends an operation for the party that can be paid, and returns the requests that the provider got.
func (t trial) sendObserved(ctx context.Context) (op rail.Operation, sent rail.Result, exchanges []faultproxy.Exchange) {
	op = t.operation(t.Paid)
	sent = t.send(ctx, op)
	return op, sent, t.record.exchangesOf(op)
}

func amountInUnit(ctx context.Context, t trial) error {
	if t.unobserved != nil {
		return t.unobserved
	}
	op, _, exchanges := t.adding(standOut).sendObserved(ctx)
	known := []string{string(op.Amount.Currency), op.Party.ID, op.Reference, rail.ShortReference(op.Reference)}
	shown, err := sought(op.Amount).Check(exchanges, faultproxy.Unit(cmp.Or(t.Unit, "major")), known...)
	switch {
	case errors.Is(err, faultproxy.ErrNoAmount):
		return errUnreadable
	case t.Unit == "":
		const remedy = "look the unit up in the provider's documentation, and pass --provider-unit"
		return unproven{fmt.Sprintf("the provider's unit is not given, and %s went out as %s", op.Amount, shown), remedy}
	case err != nil:
		return finding{fmt.Errorf("for %s, %w", op.Amount, err), unitHint}
	}
	return observed(fmt.Sprintf("%s as %s", op.Amount, shown))
}

func partySent(ctx context.Context, t trial) error {
	if t.unobserved != nil {
		return t.unobserved
	}
	op, _, exchanges := t.sendObserved(ctx)
	id := op.Party.ID
	switch {
	case faultproxy.Contain(exchanges, strings.TrimPrefix(id, "+")):
		return nil
	case !faultproxy.Contain(exchanges, tail(op.Party)):
		return unproven{"no request to the provider has the party " + id, "read in the provider's books which party it has paid"}
	case op.Party.Type == "ACCOUNT_ID" && strings.HasPrefix(id, "0"):
		return fmt.Errorf("the provider has got the account %s without its leading zeros", id)
	}
	return observed(fmt.Sprintf("%s as %s", id, t.pattern.Order().Show(func(v string) bool { return strings.Contains(v, tail(op.Party)) })))
}

func otherThan(own money.Currency) money.Currency {
	if own == "EUR" {
		return "USD"
	}
	return "EUR"
}

// currencySent uses other currencies than the subject's, which also finds one that is fixed in the adapter's code. They are those that
// the rail declares, or else one with two, no and three decimal places.
func currencySent(ctx context.Context, t trial) error {
	if t.unobserved != nil {
		return t.unobserved
	}
	own, declared := t.Amount.Currency, t.rule.Amounts
	if len(declared) == 0 {
		declared = []rail.AmountRange{{Currency: string(otherThan(own))}, {Currency: "XOF"}, {Currency: "KWD"}}
	}
	for _, allowed := range declared {
		t.Amount, _ = money.Parse(cmp.Or(allowed.Min, "1"), allowed.Currency) // Another check finds a malformed rule.
		t = t.adding(standOut)
		if t.Amount.Currency == own || !t.allows(t.Amount) {
			continue
		}
		if err := t.sendsCurrency(ctx, own); err != nil {
			return err
		}
	}
	return nil
}

// sendsCurrency leaves the amount in the order to the audit.
func (t trial) sendsCurrency(ctx context.Context, own money.Currency) error {
	op, result, exchanges := t.sendObserved(ctx)
	orders := t.pattern.Orders(exchanges, sought(op.Amount))
	hasCurrency := func(e faultproxy.Exchange) bool { return e.Mentions(string(op.Amount.Currency)) }
	if result.State != rail.Rejected && len(orders) > 0 && !slices.ContainsFunc(exchanges, hasCurrency) {
		shown := orders[0].Show(func(value string) bool { return value == string(own) })
		return fmt.Errorf("an operation for %s went out without its currency, as %s", op.Amount, shown)
	}
	if result.State == rail.Pending && t.kind == rail.Payout { // The provider may reject the currency only later.
		result, _ = t.settle(ctx, op, result)
	}
	if result.State == rail.Mismatch {
		return finding{fmt.Errorf("an operation for %s is %s", op.Amount, describe(result)), unitHint}
	}
	return nil
}

// allows reports whether payhub would send an amount to the rail, given its rules.
func (t trial) allows(amount money.Amount) bool {
	breaches, _ := rail.Rule{Amounts: t.rule.Amounts}.Check(t.Paid, amount) // Another check finds a malformed rule.
	return len(breaches) == 0
}

func differsFromPayout(ctx context.Context, t trial) error {
	if !t.can.Supports(rail.Payout) || t.can.Submissions != nil && !t.can.Submissions.SinglePayouts {
		return skip("the rail has no single payouts")
	}
	if t.unobserved != nil {
		return t.unobserved
	}
	paying := t
	paying.kind = rail.Payout
	payout, err := paying.learn(ctx)
	if err == nil && payout.SameForm(t.pattern) {
		return fmt.Errorf("a collection and a payout go out alike, as %s, so one moves the money the wrong way", payout.Order().Route())
	}
	return err
}
