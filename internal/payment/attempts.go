package payment

// The attempts of a payout are numbered so that a number alone gives its rail. First comes one for each rail of the route, and then
// a block of retries on the last rail. One block for each earlier rail follows, for a payout that is pinned there. With five rails
// the numbers still fit the two digits of a short reference.

// firstPinned is the number that begins the block of the rail at an index of the route.
func firstPinned(p *Payment, index int) int { return len(p.route()) + (1+index)*maxHalts(p) }

// attemptCount is how many numbers the payouts of a payment can have.
func attemptCount(p *Payment) int {
	if !p.Terms.Ruleset().Queues {
		return firstPinned(p, 0)
	}
	return firstPinned(p, len(p.route())-1)
}

// railIndex is the position of an attempt's rail in the route.
func railIndex(p *Payment, attempt int) int {
	if attempt < firstPinned(p, 0) {
		return min(attempt, len(p.route())-1)
	}
	return min((attempt-firstPinned(p, 0))/maxHalts(p), len(p.route())-1)
}

// lastAttempt ends the block of retries that an attempt is in, or leads to.
func lastAttempt(p *Payment, attempt int) int {
	if attempt < firstPinned(p, 0) {
		return firstPinned(p, 0) - 1
	}
	return firstPinned(p, railIndex(p, attempt)+1) - 1
}

func attemptAfter(p *Payment, o *Operation) int {
	if o.Pinned && p.hasNextRail(o) {
		return firstPinned(p, o.Attempt)
	}
	return o.Attempt + 1
}
