package badday

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

const (
	// deadline is the default time after which an unsent transfer or prompt expires.
	deadline = 30 * time.Second
	// recovery is how long the hub may take to notice that a place is up again.
	recovery = time.Minute
	// tolerableDelay is how long the trouble of others may delay a payment.
	tolerableDelay = 5 * time.Second
)

// judge counts what went wrong. Each of its rules returns the reason for which it counts a payment, or nothing.
type judge struct {
	troubles          []trouble
	calls             []call
	acceptedKnowingly map[*payment]bool
}

func (d *Day) judge() *Score {
	s := &Score{began: d.began, troubles: d.troubles, requests: d.requests.Load(), refused: d.refused.Load(), findings: map[count][]string{}}
	for _, l := range d.observe() {
		s.add(wrongMoney, fmt.Sprintf("no caller asked for the payment %+v", l))
	}
	assignBooks(d, s)
	j, forgotten := judge{d.troubles, d.world.log.sorted(), d.acceptedKnowingly(d.payments, d.troubles)}, 0
	for _, p := range d.payments {
		if p.forgotten {
			forgotten++
			continue
		}
		if p.id != "" {
			p.status = d.statusOf(p)
		}
		notified := d.notified(p)
		s.addShares(p, j.couldBeBystander(p))
		s.addPayment(p, map[count]string{
			wrongMoney:       j.wrongMoney(p),
			wrongStatus:      j.wrongStatus(p, notified),
			needlessFailures: j.needlessFailure(p),
			needlessDoubt:    j.needlessDoubt(p),
			bystanders:       j.bystander(p),
			shutOut:          j.shutOut(p),
			stuck:            j.stuck(p),
			unexplained:      j.unexplained(p),
		})
	}
	for _, path := range d.world.proxy.disowned() {
		s.add(unexplained, "the hub responded with 404 to a callback at "+path)
	}
	s.openMessages = len(list[struct{}](d.client, "/inbox?open=true&"))
	if s.openMessages < forgotten {
		s.add(unexplained, fmt.Sprintf("the hub has forgotten %d payouts, and %d messages are open", forgotten, s.openMessages))
	}
	return s
}

// owner returns the payment that an entry belongs to, or nil. An entry in the opposite direction is its refund's or a reversal.
func owner(groups map[int64][]*payment, e entry) (reversed *payment) {
	for _, p := range groups[e.shillings()] {
		switch {
		case e.cents < 0 && p.from.owns(e), e.cents > 0 && p.to.owns(e):
			return p
		case p.from.owns(e), p.to.owns(e):
			reversed = p
		}
	}
	return reversed
}

// assignBooks gives each payment its entries and holds, and counts those that belong to none.
func assignBooks(d *Day, s *Score) {
	b, groups := d.world.readBooks(d.hub), d.byAmount()
	var earned, due, open int64
	for _, e := range b.entries {
		if p := owner(groups, e); p != nil {
			p.entries = append(p.entries, e)
		} else if e.account == feeAccount {
			earned += e.cents
		} else {
			s.add(wrongMoney, fmt.Sprintf("no payment explains the entry %+v", e))
		}
	}
	for _, hold := range b.holds {
		if p := owner(groups, hold); p != nil {
			p.holds = append(p.holds, hold)
		} else {
			s.add(wrongMoney, fmt.Sprintf("no payment explains the hold %+v", hold))
		}
	}
	for _, p := range d.payments {
		if p.listed.State == committed {
			due += p.fee()
		} else if !p.listed.final() {
			open += p.fee()
		}
	}
	if earned < due || earned > due+open {
		s.add(wrongMoney, fmt.Sprintf("the fee account got %d cents, and the committed payments owe %d", earned, due))
	}
}

func (judge) wrongMoney(p *payment) string {
	debited, credited := p.moved()
	latePrompt := func(c call) bool {
		return c.operation == "collect" && c.status/100 == 2 && c.from.Sub(p.accepted) > deadline+recovery
	}
	switch amount := 100 * p.shillings; {
	case debited != 0 && debited != amount+p.fee(), credited != 0 && credited != amount:
		return "another amount has moved"
	case credited != 0 && p.forbidden:
		return "it was paid although " + p.rejection
	case !p.cancelled.IsZero() && len(p.calls) > 0 && p.calls[0].from.Sub(p.cancelled) > tolerableDelay:
		return "it was sent after its cancellation"
	case slices.ContainsFunc(p.calls, latePrompt):
		return "the customer was prompted long after the payment's expiry"
	case !p.listed.final():
	case (debited == 0) != (credited == 0):
		return "only one side is booked"
	case len(p.holds) > 0:
		return "its money is still held"
	}
	return ""
}

func (judge) wrongStatus(p *payment, notified bool) string {
	switch debited, credited := p.moved(); {
	case !p.listed.final():
	case p.listed.State == committed && (debited == 0 || credited == 0):
		return "it is not in the books"
	case p.listed.State == aborted && (debited != 0 || credited != 0):
		return "it is in the books"
	case p.id != "" && p.status != p.listed.State:
		return "the payment API has " + p.status
	case !notified:
		return "the last webhook is missing or has another state"
	}
	return ""
}

// troubled reports whether one of a payment's own places had trouble in a period, and whether one was down.
func (j judge) troubled(p *payment, during period) (troubled, down bool) {
	during.from = during.from.Add(-recovery)
	for _, t := range j.troubles {
		if t.overlaps(during) && slices.Contains(p.places(), t.place) {
			troubled, down = true, down || t.down
		}
	}
	return troubled, down
}

func (j judge) needlessFailure(p *payment) string {
	_, down := j.troubled(p, p.life())
	switch {
	case p.unattended.State != aborted, p.rejection != "":
	case p.inLostMoment && strings.Contains(p.listed.Reason, "restore"):
	case !down:
		return "nothing rejected it, and its places were up"
	case p.to.place == mojaloop: // the scheme sets the expiry
	case p.kind == payout, p.arrived(), p.inBatch:
		return "it should have waited for its place"
	case p.listed.EndedAt-p.listed.StartedAt < (deadline - tolerableDelay).Milliseconds():
		return "it had not expired"
	case j.acceptedKnowingly[p]:
		return "it was accepted although the node knew of the outage"
	}
	return ""
}

// unknowable reports whether a place may have got a request whose outcome it cannot tell. M-PESA's prompts and reversals have no
// idempotency key, and can be queried only by an id in the response. Every other request can be repeated or queried.
func (p *payment) unknowable() bool {
	return slices.ContainsFunc(p.calls, func(c call) bool {
		keyless := c.place == mpesa && (c.operation == "collect" || c.operation == "refund")
		return keyless && (c.forgotten || c.status == 0 || c.status >= http.StatusInternalServerError)
	})
}

func (p *payment) neededOperator() bool {
	return p.unattended.State == inDoubt || p.unattended.HasIncident
}

func (j judge) needlessDoubt(p *payment) string {
	troubled, _ := j.troubled(p, p.life())
	alarmed := slices.ContainsFunc(p.webhooks, func(w webhook) bool { return w.TransferState == inDoubt })
	switch {
	case p.unknowable():
	case p.neededOperator() && len(p.calls) == 0:
		return "no request reached its place"
	case p.neededOperator():
		return "its place would tell the outcome"
	case alarmed && !troubled:
		return "its caller was told IN_DOUBT while its places were healthy"
	}
	return ""
}

// uninvolved reports whether only others have had trouble by the end of a period.
func (j judge) uninvolved(p *payment, during period) bool {
	own, _ := j.troubled(p, during)
	return !own && slices.ContainsFunc(j.troubles, func(t trouble) bool { return t.from.Before(during.to) })
}

func (j judge) couldBeBystander(p *payment) bool {
	return !p.accepted.IsZero() && p.rejection == "" && j.uninvolved(p, p.life())
}

func (j judge) bystander(p *payment) string {
	for _, r := range p.refusals {
		if j.uninvolved(p, period{r.at, r.at.Add(tolerableDelay)}) && !j.draining(p, r) {
			return "it was refused"
		}
	}
	switch {
	case !j.couldBeBystander(p):
	case p.unattended.State == aborted:
		return "it failed"
	case p.within > 0 && p.life().length() > p.within:
		return fmt.Sprint("it took ", p.life().length())
	case hubtest.InProcess() && !p.isTheEvent && j.idle(p) > tolerableDelay:
		return fmt.Sprintf("it waited for %v while its places were idle", j.idle(p).Round(time.Millisecond))
	}
	return ""
}

// shutOut counts a caller that was still refused although it had tried for long while its own places had no trouble.
func (j judge) shutOut(p *payment) string {
	if len(p.refusals) == 0 {
		return ""
	}
	var out time.Duration
	for at := p.sent; at.Before(p.refusals[len(p.refusals)-1].at); at = at.Add(time.Second) {
		excuses := func(t trouble) bool { return slices.Contains(p.places(), t.place) && t.overlaps(period{at, at}) }
		if !slices.ContainsFunc(j.troubles, excuses) {
			out += time.Second
		}
	}
	if out > recovery {
		return fmt.Sprintf("it was refused for %v while its places had no trouble", out)
	}
	return ""
}

// draining reports whether a request was shed while one of its own places worked off an outage. The callers that were refused
// meanwhile all return then, which may take as long as the outage did.
func (j judge) draining(p *payment, r refusal) bool {
	return r.status == http.StatusTooManyRequests && slices.ContainsFunc(j.troubles, func(t trouble) bool {
		after := period{t.to, t.to.Add(t.length())}
		return t.down && slices.Contains(p.places(), t.place) && after.overlaps(period{r.at, r.at})
	})
}

// idle returns the part of a payment's life in which none of its places was serving a request or delivering a callback. The hub
// takes no time on the fake clock, so this is a lower bound of the delay that it has added.
func (j judge) idle(p *payment) (idle time.Duration) {
	rest, places := p.life(), p.places()
	first, _ := slices.BinarySearchFunc(j.calls, rest.from.Add(-time.Minute), func(c call, t time.Time) int { return c.from.Compare(t) })
	for _, c := range j.calls[first:] {
		if c.from.After(rest.to) {
			break
		}
		if c.to.After(rest.from) && slices.Contains(places, c.place) {
			idle += max(0, c.from.Sub(rest.from))
			rest.from = c.to
		}
	}
	return idle + max(0, rest.length())
}

func (judge) stuck(p *payment) string {
	switch {
	case p.accepted.IsZero():
		return "the hub never accepted it"
	case p.arrived() && p.listed.State == "": // it is unexplained
	case !p.listed.final():
		return "it is not final"
	case !p.unattended.final() && !p.neededOperator():
		return "it ended too late"
	}
	return ""
}

func (judge) unexplained(p *payment) string {
	if len(p.entries) > 0 && p.listed.State == "" {
		return "money has moved, and the hub lists no payment"
	}
	return ""
}
