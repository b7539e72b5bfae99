package payment

import "slices"

// The attempts of a payout are numbered so that a number alone gives its rail. The numbers go round the route, and a payout leaves out
// those of the rails that it passes over. Under the first rules they go along the route once, and then stay on its last rail.
const (
	// rounds is how many attempts each rail has. With five rails the numbers still fit the two digits of a short reference.
	rounds = 13
	// lastRailRetries is the number of further attempts under the first rules.
	lastRailRetries = 5
)

// attemptCount is how many numbers the payouts of a payment can have.
func attemptCount(p *Payment) int {
	if p.Terms.Ruleset().CircularRoutes {
		return len(p.route()) * rounds
	}
	return len(p.route()) + lastRailRetries
}

// railOf returns the rail of an attempt.
func railOf(p *Payment, attempt int) string {
	route := p.route()
	if p.Terms.Ruleset().CircularRoutes {
		return route[attempt%len(route)]
	}
	return route[min(attempt, len(route)-1)]
}

// attemptsLeft is how many attempts remain on the rail of a payout, that one included.
func attemptsLeft(p *Payment, o *Operation) int {
	if p.Terms.Ruleset().CircularRoutes {
		return rounds - o.Attempt/len(p.route())
	}
	return attemptCount(p) - o.Attempt
}

// Fallbacks lists the attempts on other rails that could follow an operation, in their order.
func Fallbacks(p *Payment, o *Operation) (attempts []*Operation) {
	if !isPayout(o) {
		return nil
	}
	circular := p.Terms.Ruleset().CircularRoutes
	end := len(p.route())
	if circular {
		end = min(o.Attempt+len(p.route()), attemptCount(p))
	}
	for attempt := o.Attempt + 1; attempt < end; attempt++ {
		if !circular || !isRuledOut(p, railOf(p, attempt)) {
			attempts = append(attempts, p.payout(attempt))
		}
	}
	return attempts
}

// isRuledOut reports whether a rail has rejected the payout or its payee for good.
func isRuledOut(p *Payment, rail string) bool {
	return slices.ContainsFunc(AttemptsOn(p, rail), func(o *Operation) bool { return o.RuledOut || o.State == Rejected && !o.Halted })
}

// BelongsOnAnotherRail reports whether a payout's own rail has rejected an earlier attempt for good, and another has not. Only an audit
// admits such an attempt, because it may have been submitted before a restore.
func BelongsOnAnotherRail(p *Payment, o *Operation) bool {
	return len(Fallbacks(p, o)) > 0 && isRuledOut(p, o.Rail)
}

// AttemptsOn lists the payouts that were admitted on a rail, in their order.
func AttemptsOn(p *Payment, rail string) (attempts []*Operation) {
	for _, o := range p.Operations {
		if isPayout(o) && o.Rail == rail {
			attempts = append(attempts, o)
		}
	}
	return attempts
}

// AfterRejection returns the attempt that follows if the rail of an operation rejects it for good; nil if there is none. It leaves out
// a rail that the lookup has passed over, because that one may not know the payee, and its rejection would hide the real cause.
func AfterRejection(p *Payment, o *Operation) *Operation {
	lookedUpOn := slices.Index(p.route(), p.Leg(PayeeLeg).Rail)
	for _, next := range Fallbacks(p, o) {
		passedOver := slices.Index(p.route(), next.Rail) < lookedUpOn && len(AttemptsOn(p, next.Rail)) == 0
		if next.Attempt < len(p.route()) || !passedOver {
			return next
		}
	}
	return nil
}

// attemptAfter returns the attempt that follows a failed payout; nil if there is none.
func attemptAfter(p *Payment, o *Operation) *Operation {
	for _, next := range Fallbacks(p, o) {
		if next.Rail == o.NextRail {
			return next
		}
	}
	fallback := AfterRejection(p, o)
	mayRetry := o.Halted && !o.RuledOut && attemptsLeft(p, o) > 1
	switch {
	case mayRetry && p.Terms.Ruleset().CircularRoutes:
		return p.payout(o.Attempt + len(p.route()))
	case mayRetry && fallback == nil:
		return p.payout(o.Attempt + 1)
	}
	return fallback
}
