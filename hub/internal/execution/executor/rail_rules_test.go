package executor_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// declaring is a rail with a rule for its payouts. It notes each request in sent.
type declaring struct {
	onRail
	rule rail.Rule
	sent *[]string
}

func (d declaring) Rules(context.Context) (rail.Rules, error) {
	return rail.Rules{rail.Payout: d.rule}, nil
}

func (d declaring) Send(ctx context.Context, op rail.Operation) rail.Result {
	*d.sent = append(*d.sent, d.id)
	return d.onRail.Send(ctx, op)
}

func TestAPayoutOutsideTheRulesOfARailTakesAnotherOrIsRejectedBeforeAnyHold(t *testing.T) {
	amounts := func(r rail.AmountRange) rail.Rule { return rail.Rule{Amounts: []rail.AmountRange{r}} }
	for reason, rule := range map[string]rail.Rule{
		"the currency must be ZMW":          amounts(rail.AmountRange{Currency: "ZMW"}),
		"must be at most 10.00 USD":         amounts(rail.AmountRange{Currency: "USD", Max: "10"}),
		"must be at least 11.00 USD":        amounts(rail.AmountRange{Currency: "USD", Min: "11"}),
		"must be a multiple of 1.00 USD":    amounts(rail.AmountRange{Currency: "USD", Unit: "1"}),
		"the partyIdType must be IBAN":      {Parties: []rail.PartyForm{{Type: "IBAN"}}},
		"the partyIdentifier must be short": {Parties: []rail.PartyForm{{Type: "MSISDN", Pattern: ".", Hint: "short"}}},
		"declares an invalid rule":          {Parties: []rail.PartyForm{{Type: "MSISDN", Pattern: "("}}},
	} {
		for _, route := range [][]string{nil, {"acme", "second"}} {
			t.Run(reason, func(t *testing.T) {
				h, sent := startUnderRules(t, route, map[string]rail.Rule{"acme": rule})
				h.run(time.Minute)
				if route != nil {
					h.expect(contract.Committed, "")
					expectSentOn(t, *sent, "second")
					return
				}
				h.expect(contract.Aborted, reason)
				expectSentOn(t, *sent)
				if slices.ContainsFunc(h.payment().Operations, func(o *payment.Operation) bool { return o.State == payment.Done }) {
					t.Error("money was held")
				}
			})
		}
	}
}

func TestAFallbackRailGetsNoPayoutOutsideItsRules(t *testing.T) {
	rules := map[string]rail.Rule{"second": {Amounts: []rail.AmountRange{{Currency: "ZMW"}}}}
	h, sent := startUnderRules(t, []string{"acme", "second", "third"}, rules)
	h.provider.paused = map[string]bool{"acme": true}
	h.run(10 * time.Minute)
	h.expect(contract.Committed, "")
	expectSentOn(t, slices.DeleteFunc(*sent, func(id string) bool { return id == "acme" }), "third")
}

// startUnderRules starts a payout of 10.50 USD on the rail acme.
func startUnderRules(t *testing.T, route []string, rules map[string]rail.Rule) (*hub, *[]string) {
	h, sent := newHub(t, 1, readyFlow(contract.PaymentPayout), readyFlow(contract.PaymentChecks)), new([]string)
	h.executor.Rails = func(at payment.Place) (rail.Rail, bool) {
		return declaring{onRail{h.provider, at.Rail}, rules[at.Rail], sent}, true
	}
	payout := currentPayout()
	payout.Route = route
	h.start(contract.PaymentPayout, payout)
	return h, sent
}

func expectSentOn(t *testing.T, sent []string, want ...string) {
	t.Helper()
	if !slices.Equal(sent, want) {
		t.Errorf("the payout was sent on %q, want %q", sent, want)
	}
}
