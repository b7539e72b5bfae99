package executor

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/execution/gate"
	"github.com/payhub/payhub/internal/payment"
)

// This file enforces the rules that rails declare. A lookup rejects a party or a currency. The bounds of an amount count only when the
// first money is to move, because a fee, a split or a loan's rounding may change the amount after the first lookup.

var breachCodes = map[rail.Part]contract.Code{
	rail.PartType: contract.CodePartyNotFound, rail.PartID: contract.CodePartyNotFound,
	rail.PartCurrency: contract.CodeCurrencyMismatch, rail.PartAmount: contract.CodeInvalidRequest,
}

// checkRules returns Done if a leg keeps a rail's rules, and Rejected if it breaks one in a part that is not ignored.
func checkRules(ctx context.Context, d *delivery, l *payment.Leg, railID string, ignored ...rail.Part) rail.Result {
	r, _ := d.Rails(payment.Place{Tenant: l.Tenant, Rail: railID})
	declarer, declares := r.(rail.RuleDeclarer)
	if !declares || d.payment.Terms.Received != "" {
		return railFits
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	rules, err := declarer.Rules(ctx)
	if err != nil {
		return fitUnknown
	}
	rule := rules[railKind(l)]
	if l.Returns != (payment.Receipt{}) { // The provider's own refund needs no party, and returns whatever has arrived.
		rule.Parties = nil
		if l.Returns.Minor == l.Amount.Minor {
			return railFits
		}
	}
	breaches, err := rule.Check(l.Party, l.Amount)
	if err != nil {
		return misfit("the rail %s declares an invalid rule: %v", railID, err)
	}
	for _, b := range breaches {
		if !slices.Contains(ignored, b.Part) {
			reason := fmt.Sprintf("the %s %s on the rail %s", b.Part, b.Problem, railID)
			return rail.Result{State: rail.Rejected, Code: breachCodes[b.Part], Reason: reason}
		}
	}
	return railFits
}

// checkRulesInLookup lets a restored payment pass, because its audit has to find what was sent under earlier rules.
func checkRulesInLookup(ctx context.Context, d *delivery, l *payment.Leg) rail.Result {
	switch {
	case d.payment.Restore != nil:
		return railFits
	case payment.Unpriced(d.payment):
		return checkRules(ctx, d, l, l.Rail, rail.PartAmount, rail.PartCurrency)
	}
	return checkRules(ctx, d, l, l.Rail, rail.PartAmount)
}

// fittingFirst returns a payee's route, with the rails whose rules it breaks at the end.
func fittingFirst(ctx context.Context, d *delivery, payee *payment.Leg) []string {
	route := d.payment.Terms.Route
	if d.payment.Restore != nil || payment.Unpriced(d.payment) {
		return route
	}
	var fitting, others []string
	for _, id := range route {
		if checkRules(ctx, d, payee, id).State == rail.Rejected {
			others = append(others, id)
		} else {
			fitting = append(fitting, id)
		}
	}
	return append(fitting, others...)
}

// checkRulesInSend returns what to report in place of a request to a rail, or Done. An earlier copy may have been executed, so only the
// first one is rejected.
func checkRulesInSend(ctx context.Context, d *delivery, o *payment.Operation) rail.Result {
	fit := checkRules(ctx, d, payment.LegOf(d.payment, o), d.payment.PlaceOf(o).Rail)
	switch {
	case fit == railFits:
		return checkPayable(ctx, d, o)
	case fit.State == rail.Rejected && o.FirstSentBy(d.Step):
		return fit
	}
	return rail.Result{State: rail.NotSent, Scope: rail.ScopeOperation, Reason: fit.Reason}
}

// checkPayable rejects the operation that would take the payer's money, if the payout breaks the rules of every rail of its route.
func checkPayable(ctx context.Context, d *delivery, o *payment.Operation) rail.Result {
	p := d.payment
	payee, takesMoney := p.Leg(payment.PayeeLeg), o.Kind == payment.Hold || o.Kind == payment.Collect
	if !takesMoney || !o.FirstSentBy(d.Step) || !payee.OnRail() || p.MustComplete() {
		return railFits
	}
	var reason string
	for _, id := range append([]string{payee.Rail}, p.Terms.Route...) {
		fit := checkRules(ctx, d, payee, id)
		if fit.State != rail.Rejected { // Rules that cannot be read now are applied before the payout.
			return railFits
		}
		reason = cmp.Or(reason, fit.Reason)
	}
	if payment.LegOf(p, o).Disbursement {
		reason += ". For the cents of a loan's payout, name an account in loanCentsAccounts"
	}
	return misfit("%s", reason)
}

// checkRulesOfMember is checkRulesInSend for a payout that has yet to join a submission.
func (u unsent) checkRulesOfMember(ctx context.Context) (news *payment.Result, passed bool) {
	switch fit := checkRules(ctx, u.delivery, u.payment.Leg(u.o.Leg), u.o.Rail); {
	case fit == railFits, u.o.Member.Gathering != "":
		return nil, true
	case fit.State != rail.Rejected:
		return u.waitForPlace(ctx, gate.Wait{Reason: fit.Reason}), false
	case payment.AfterRejection(u.payment, u.o) == nil:
		return result(u.o, payment.FoundWithdrawn, rail.Result{Code: fit.Code, Reason: fit.Reason}), false
	default:
		news = result(u.o, payment.FoundParked, rail.Result{Halted: true, Code: fit.Code, Reason: fit.Reason})
		news.RuledOut = true
		return news, false
	}
}
