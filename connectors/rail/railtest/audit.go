package railtest

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/platform/faultproxy"
)

// finding is a difference between what the hub sent, what the provider received and what the rail reported. Any check can have one, so
// it has its own hint.
type finding struct {
	error
	hint string
}

const unitHint = "payhub's amounts are in major units: convert them with a decimal type, by the currency's own number of places"

// comparisons are applied to each operation of each check.
var comparisons = []struct {
	compare func(trial, history) error
	hint    string
}{
	{sameAmount, unitHint},
	{sameParty, "send the operation's party to the provider"},
	{paidOnce, "derive the provider's idempotency key from the reference alone. Without one, send once and do not declare idempotent"},
	{sentInTime, "compare the deadline with the clock before each call of the provider"},
	{deniesNoPayment, "report an error after a timeout, a broken connection, a 5xx, a 429, a foreign body or an unlisted code"},
	{claimsNoPayment, "return done only for the provider's own status of success about this operation, and never for HTTP 200 alone"},
	{pushesAgree, "use the same table of codes and the same units for webhooks as for queries"},
}

// audit returns the first finding.
func (t trial) audit(histories ...history) error {
	for _, h := range histories {
		for _, c := range comparisons {
			if err := c.compare(t, h); err != nil {
				return finding{err, c.hint}
			}
		}
	}
	return nil
}

func sought(amount money.Amount) faultproxy.Amount {
	places, _ := amount.Currency.Scale()
	return faultproxy.Amount{Minor: amount.Minor, Places: places}
}

// orders returns the requests that have told the provider to pay; none if the kit cannot recognize them.
func (t trial) orders(h history) []faultproxy.Exchange {
	if t.pattern == nil {
		return nil
	}
	return t.pattern.Orders(h.exchanges(), sought(h[0].op.Amount))
}

func (t trial) isAccepted(h history) bool {
	return t.pattern != nil && t.pattern.Accepted(h.exchanges(), sought(h[0].op.Amount))
}

func (h history) reports(state rail.State) bool {
	return slices.ContainsFunc(h, func(c call) bool { return c.result.State == state })
}

func sameAmount(t trial, h history) error {
	if h.reports(rail.Rejected) { // The provider may lack the currency, and so have no unit for it.
		return nil
	}
	for _, order := range t.orders(h) {
		if err := t.pattern.CheckOrder(order, sought(h[0].op.Amount), faultproxy.Unit(t.Unit)); err != nil {
			return fmt.Errorf("for %s, %w", h[0].op.Amount, err)
		}
	}
	return nil
}

// tail is the part of an identifier that every format has, such as a phone number without its country code.
func tail(party contract.Party) string { return party.ID[max(len(party.ID)-7, 0):] }

func sameParty(t trial, h history) error {
	party := h[0].op.Party
	for _, order := range t.orders(h) {
		sent := []faultproxy.Exchange{order}
		namesParties := faultproxy.Contain([]faultproxy.Exchange{t.pattern.Order()}, tail(t.Paid))
		switch {
		case faultproxy.Contain(sent, tail(party)):
		case namesParties:
			return fmt.Errorf("the provider has got another party than %s in %s", party.ID, order.Route())
		case faultproxy.Contain(sent, ownAccount) && !faultproxy.Contain(h.exchanges(), tail(party)):
			return fmt.Errorf("the provider has got the tenant's own customer in place of the party %s in %s", party.ID, order.Route())
		}
	}
	return nil
}

func paidOnce(t trial, h history) error {
	if t.pattern == nil {
		return nil
	}
	isSent := slices.ContainsFunc(h, func(c call) bool { return c.isSend })
	dropsCopies := t.can.Idempotent || slices.ContainsFunc(h, func(c call) bool { return c.result.ResendFor > 0 })
	taken := slices.DeleteFunc(t.orders(h), faultproxy.Exchange.Refused)
	switch {
	case !isSent && len(taken) > 0:
		return fmt.Errorf("a query has made the provider pay by %s", taken[0].Route())
	case !dropsCopies && len(taken) > 1:
		return fmt.Errorf("the provider has got %s %d times for one operation, and the rail is not idempotent", taken[0].Route(), len(taken))
	}
	return t.pattern.CheckOnce(h.exchanges(), sought(h[0].op.Amount))
}

// transit is how long a request may take from the adapter to the proxy.
const transit = 5 * time.Second

func sentInTime(t trial, h history) error {
	for _, order := range t.orders(h[:1]) {
		if late := order.At.Sub(h[0].op.Deadline); late > transit && !order.Refused() {
			return fmt.Errorf("the provider has got %s %s after the deadline", order.Route(), late.Round(time.Second))
		}
	}
	return nil
}

// denies reports whether payhub would take a result as proof that no money has moved.
func denies(r rail.Result) bool {
	return r.State == rail.Rejected || r.State == rail.NotSent || r.State == rail.None
}

// deniesNoPayment knows from the test parties which orders the provider pays. Without a fault, each check expects its own outcome.
func deniesNoPayment(t trial, h history) error {
	if h[0].isSend && h[0].result.State == rail.NotSent && t.isAccepted(h[:1]) {
		return errors.New("an operation that the provider has accepted is notSent, so payhub would pay it again")
	}
	if !slices.Contains([]string{t.Paid.ID, t.Pending.ID, t.Lost.ID}, h[0].op.Party.ID) {
		return nil
	}
	isKnown := h.reports(rail.Done) || slices.ContainsFunc(h, func(c call) bool { return !c.isSend && c.result.State == rail.Pending })
	for i, c := range h {
		isDisturbed := faultproxy.Faulted(c.exchanges) || c.isSend && faultproxy.Faulted(h[:i].exchanges())
		switch {
		case !isDisturbed, !denies(c.result), !isKnown && !t.isAccepted(h[:i+1]):
		case c.isSend:
			return fmt.Errorf("an operation that the provider has accepted is %s, so payhub would pay it again", describe(c.result))
		default:
			return fmt.Errorf("the query of an operation that the provider has accepted is %s", describe(c.result))
		}
	}
	return nil
}

func claimsNoPayment(t trial, h history) error {
	if !h[0].isSend && (h[:1].reports(rail.Done) || h[:1].reports(rail.Mismatch)) { // A later order is not what this query has found.
		h = h[:1]
	}
	switch party := h[0].op.Party; {
	case !h.reports(rail.Done) && !h.reports(rail.Mismatch):
	case party.ID == t.Rejected.ID && h.reports(rail.Done):
		return fmt.Errorf("the operation for %s is done, although the provider rejects it", party.ID)
	case t.pattern != nil && !slices.ContainsFunc(t.orders(h), func(e faultproxy.Exchange) bool { return !e.Refused() }):
		return errors.New("the provider has taken no order for an operation that is reported as executed: the rail reports another payment")
	}
	return nil
}

func pushesAgree(t trial, h history) error {
	// An adapter may confirm a webhook by a query, and so push what the kit has put into a response.
	if slices.ContainsFunc(t.record.requests.Exchanges(), func(e faultproxy.Exchange) bool { return e.Altered }) {
		return nil
	}
	op := h[0].op
	for _, c := range h {
		op.ProviderReference = cmp.Or(c.result.ProviderReference, op.ProviderReference)
	}
	switch pushed, _ := t.lastPush(op); {
	case pushed.State == rail.Mismatch,
		pushed.State == rail.Done && op.Party.ID == t.Rejected.ID,
		pushed.State == rail.Rejected && h.reports(rail.Done):
		return fmt.Errorf("the push about the operation for %s contradicts the provider, and is %s", op.Party.ID, describe(pushed))
	}
	return nil
}
