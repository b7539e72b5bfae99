package railtest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/platform/faultproxy"
)

var requestRules = []rule{
	{
		"the provider gets the amount in its unit",
		"payhub's amounts are in major units: convert them to the provider's, and back", amountInUnit,
	},
	{
		"the provider gets the currency",
		"send the currency, or declare the provider's only one in rules, or reject every other", currencySent,
	},
}

var errUnreadable = unproven{faultproxy.ErrNoAmount.Error(), useProxy + "; if the requests are encrypted, read the provider's books"}

// observed is the end of a check that has passed, and shows what the rail has sent.
type observed string

// Error implements error.
func (o observed) Error() string { return string(o) }

// sendObserved sends an operation for the party that can be paid, and returns the requests that the provider got.
func (t trial) sendObserved(ctx context.Context) (op rail.Operation, sent rail.Result, exchanges []faultproxy.Exchange) {
	op = t.operation(t.Paid)
	exchanges = t.Provider.During(faultproxy.Plan{}, func() { sent = t.send(ctx, op) })
	return op, sent, exchanges
}

func amountInUnit(ctx context.Context, t trial) error {
	t, err := t.proxied(t.Paid, "--party")
	if err != nil {
		return err
	}
	op, _, exchanges := t.sendObserved(ctx)
	known := []string{string(op.Amount.Currency), op.Party.ID, op.Reference, rail.ShortReference(op.Reference)}
	shown, err := t.soughtAmount().Check(exchanges, faultproxy.Unit(cmp.Or(t.Unit, "major")), known...)
	switch {
	case errors.Is(err, faultproxy.ErrNoAmount):
		return errUnreadable
	case t.Unit == "":
		const remedy = "look the unit up in the provider's documentation, and pass --provider-unit"
		return unproven{fmt.Sprintf("the provider's unit is not given, and %s went out as %s", op.Amount, shown), remedy}
	case err != nil:
		return fmt.Errorf("for %s, %w", op.Amount, err)
	}
	return observed(fmt.Sprintf("%s as %s", op.Amount, shown))
}

// currencySent uses another currency than the subject's, which also finds one that is fixed in the adapter's code.
func currencySent(ctx context.Context, t trial) error {
	own := t.Amount.Currency
	t.Amount = money.Amount{Minor: 100, Currency: "EUR"}
	if own == t.Amount.Currency {
		t.Amount.Currency = "USD"
	}
	t, err := t.proxied(t.Paid, "--party")
	if err != nil {
		return err
	}
	if excluded, err := t.excludesCurrency(ctx); excluded || err != nil {
		return err
	}
	op, sent, exchanges := t.sendObserved(ctx)
	hasCurrency := func(e faultproxy.Exchange) bool { return e.Mentions(string(op.Amount.Currency)) }
	if sent.State == rail.Rejected || slices.ContainsFunc(exchanges, hasCurrency) {
		return nil
	}
	carriers := t.soughtAmount().Carriers(exchanges)
	if len(carriers) == 0 {
		return errUnreadable
	}
	shown := carriers[0].Show(func(value string) bool { return value == string(own) })
	return fmt.Errorf("an operation for %s went out without its currency, as %s", op.Amount, shown)
}

// excludesCurrency reports whether payhub would keep the trial's currency from the rail, because of its rules.
func (t trial) excludesCurrency(ctx context.Context) (bool, error) {
	declarer, declares := t.Rail.(rail.RuleDeclarer)
	if !declares {
		return false, nil
	}
	rules, err := declarer.Rules(ctx)
	ranges := rules[t.kind].Amounts
	allows := func(r rail.AmountRange) bool { return r.Currency == string(t.Amount.Currency) }
	return len(ranges) > 0 && !slices.ContainsFunc(ranges, allows), err
}
