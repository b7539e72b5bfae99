package executor

import (
	"context"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/execution/gate"
	"github.com/payhub/payhub/internal/payment"
)

// recheck looks the payment's customers up once more. The legs are fixed by now, so it can only pass or stop the payment. If it has
// not passed, news is the operation's result, or nil while a place gives no response.
func (u unsent) recheck(ctx context.Context) (news *payment.Result, passed bool) {
	legs := u.customerLegs()
	answers := make([]lookedUp, len(legs))
	each(len(legs), func(i int) { answers[i] = u.findAgain(ctx, legs[i]) })
	for i, l := range legs {
		answer := answers[i]
		if answer.State == rail.Done && answer.Name == "" && needsName(u.payment, l) {
			reason := l.Place.String() + " cannot verify the name that was checked"
			answer.Result = rail.Result{State: rail.Rejected, Code: contract.CodePartyChanged, Reason: reason}
		}
		if answer.State == rail.Rejected && l.OnRail() && payment.AfterRejection(u.payment, u.o) != nil {
			news = result(u.o, payment.FoundParked, rail.Result{Halted: true, Code: answer.Code, Reason: answer.Reason})
			news.RuledOut = true
			return news, false
		}
		if answer.State == rail.Done {
			answer.Result = compareParty(u.payment, l, answer.LookedUpLeg)
		}
		if answer.State == rail.Rejected {
			why := lookupRejection(l, answer)
			news = result(u.o, payment.FoundWithdrawn, rail.Result{Code: why.Code, Reason: why.Reason})
			news.Step = why.Step
			return news, false
		}
	}
	i := slices.IndexFunc(answers, func(answer lookedUp) bool { return answer.State != rail.Done })
	if i < 0 {
		return nil, true
	}
	held, _ := u.delays.of(lookupTicket(u.payment, legs[i].ID))
	reason := "leg " + legs[i].ID + " cannot be looked up again at " + legs[i].Place.String()
	return u.keepWaiting(ctx, gate.Wait{Reason: reason, Queued: answers[i].Busy, For: held.For}), false
}

// customerLegs lists the legs to look up. A party on a rail is looked up only before its payout, on the rail that gets it.
func (u unsent) customerLegs() (legs []payment.Leg) {
	for _, l := range u.payment.Legs {
		switch {
		case l.OnRail() && u.o.Kind == payment.Payout:
			l.Rail = u.o.Rail
		case l.OnRail(), l.InJournal(), l.Role == payment.RoleFee, l.Role == payment.RoleExchange:
			continue
		}
		legs = append(legs, l)
	}
	return legs
}

func (u unsent) findAgain(ctx context.Context, l payment.Leg) lookedUp {
	if slices.Contains(u.payment.Lookups.ByParty, l.ID) {
		l.Account = ""
	}
	at := u.placeAt(l.Place)
	call := at.read(laneRecheck, lookupTicket(u.payment, l.ID))
	call.Invited = l.Place == u.at.at // the operation has a slot there
	return at.find(ctx, call, place.recheck, &l)
}

// needsName reports whether a fallback rail must find the payee's name. The same number may have another holder there.
func needsName(p *payment.Payment, l payment.Leg) bool {
	screened := p.Terms.Strict && payment.MayBeScreened(p)
	checked := p.Terms.ConfirmMillis > 0 || screened
	return checked && l.Name != "" && l.Rail != p.Leg(l.ID).Rail
}

// compareParty rejects a party that is no longer the one that was checked. A name counts only if a hook or the payer may have seen it.
func compareParty(p *payment.Payment, l payment.Leg, now payment.LookedUpLeg) rail.Result {
	changed := rail.Result{State: rail.Rejected, Code: contract.CodePartyChanged}
	nameWasChecked := p.Terms.Hooks || payment.MayBeScreened(p) || p.Terms.ConfirmMillis > 0
	switch {
	case !l.OnRail() && now.Account != l.Account:
		changed.Reason = "the party has another account than when it was looked up"
	case nameWasChecked && !sameName(l.Name, now.Name):
		changed.Reason = "the party has another name at " + l.Place.String() + " than the one that was checked"
	default:
		return rail.Result{State: rail.Done}
	}
	return changed
}

// sameName ignores case, spacing and the order of the words, in which providers differ. A place without names contradicts none.
func sameName(a, b string) bool {
	words := func(name string) []string { return slices.Sorted(strings.FieldsSeq(strings.ToLower(name))) }
	return a == "" || b == "" || slices.Equal(words(a), words(b))
}
