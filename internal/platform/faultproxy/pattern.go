package faultproxy

import (
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// Pattern is how an adapter pays, as seen in one payment without faults.
type Pattern struct {
	// order is the request that has the amount. Earlier ones, such as that for a quote, move no money.
	order Exchange
	// field is the name of the amount in the order, if its fields have names.
	field string
	// final is the last request that may change something: the order, or its confirmation.
	final Exchange
}

// ErrNoRequest means that a payment has caused no request through the proxy.
var ErrNoRequest = errors.New("no request has passed the proxy")

type lesson struct {
	pattern *Pattern
	err     error
}

// Learn returns the pattern of one way to pay. The first call for a way lets pay make a payment of the amount. The error is
// [ErrNoRequest] or [ErrNoAmount].
func (p *Proxy) Learn(way string, amount Amount, pay func()) (*Pattern, error) {
	known, _ := p.lessons.LoadOrStore(way, sync.OnceValue(func() (l lesson) {
		l.pattern, l.err = learn(amount, p.During(Plan{}, pay))
		return l
	}))
	l := known.(func() lesson)()
	return l.pattern, l.err
}

func learn(amount Amount, usual []Exchange) (*Pattern, error) {
	if len(usual) == 0 {
		return nil, ErrNoRequest
	}
	isRead := func(e Exchange) bool { return e.Method == http.MethodGet }
	carriers := amount.Carriers(usual)
	if len(carriers) == 0 {
		return nil, ErrNoAmount
	}
	p := &Pattern{order: carriers[len(carriers)-1]}
	p.final = p.order
	if writes := slices.DeleteFunc(carriers, isRead); len(writes) > 0 {
		p.order = writes[len(writes)-1]
		writes = slices.DeleteFunc(slices.Clone(usual), isRead)
		p.final = writes[len(writes)-1]
	}
	for _, f := range p.order.fields() {
		if amount.resembles(f.value) {
			p.field = f.name
		}
	}
	return p, nil
}

// Order returns the order of the payment from which the pattern was learned.
func (p *Pattern) Order() Exchange { return p.order }

// IsOrder reports whether a request tells the provider to pay. Some providers have one route for everything, so its fields count too.
func (p *Pattern) IsOrder(e Exchange, amount Amount) bool {
	hasAmount := func(f field) bool { return f.name == p.field && (f.name != "" || amount.resembles(f.value)) }
	return e.template() == p.order.template() && slices.ContainsFunc(e.fields(), hasAmount)
}

// Orders returns those of the requests for one payment that tell the provider to pay.
func (p *Pattern) Orders(exchanges []Exchange, amount Amount) []Exchange {
	return slices.DeleteFunc(slices.Clone(exchanges), func(e Exchange) bool { return !p.IsOrder(e, amount) })
}

// Accepted reports whether the provider has accepted an order, and its confirmation if it needs one.
func (p *Pattern) Accepted(exchanges []Exchange, amount Amount) bool {
	isFinal := func(e Exchange) bool { return e.Accepted() && e.template() == p.final.template() }
	return slices.ContainsFunc(p.Orders(exchanges, amount), Exchange.Accepted) && slices.ContainsFunc(exchanges, isFinal)
}

// CheckOnce returns an error if the provider has taken two of the requests for one payment as different payments.
func (p *Pattern) CheckOnce(exchanges []Exchange, amount Amount) error {
	orders := slices.DeleteFunc(p.Orders(exchanges, amount), Exchange.Refused)
	for i, later := range orders {
		for _, earlier := range orders[:i] {
			if evidence := p.secondPayment(earlier, later); evidence != "" {
				return fmt.Errorf("the provider has got %s twice for one operation, and pays twice: %s", later.template(), evidence)
			}
		}
	}
	return nil
}

// secondPayment returns what shows that a later order is no copy of an earlier one, or "". The provider's responses count most,
// because the kit does not know which field is the idempotency key.
func (p *Pattern) secondPayment(earlier, later Exchange) string {
	if !later.Accepted() {
		return ""
	}
	const newID = "the repeat has a new id in "
	first, second := parse(earlier.Response), parse(later.Response)
	if !earlier.Accepted() {
		return named(newID, changedIDs(earlier.located(), later.located()))
	}
	usual := p.order.Statuses()
	isUsual := len(usual) == 0 || slices.Equal(later.Statuses(), usual)
	if !isUsual || earlier.Status != later.Status || !slices.Equal(words(first), words(second)) { // The provider has recognized the copy.
		return ""
	}
	// An id that another payment has too, such as the merchant's, names no payment.
	first = slices.DeleteFunc(ids(first), func(f field) bool { return slices.Contains(parse(p.order.Response), f) })
	inRequest := changedIDs(append(earlier.located(), earlier.headers()...), append(later.located(), later.headers()...))
	assigned := slices.DeleteFunc(slices.Clone(first), func(f field) bool { return earlier.has(f.value) })
	switch inResponse := changedIDs(first, second); {
	case slices.ContainsFunc(assigned, func(f field) bool { return slices.Contains(second, f) }), len(first) > 0 && len(inResponse) == 0:
		return ""
	case len(inRequest) > 0:
		return named(newID, inRequest)
	default:
		return named("it does not drop the copy, whose response has a new id in ", inResponse)
	}
}

func named(text string, names []string) string {
	if len(names) == 0 {
		return ""
	}
	return text + strings.Join(names, ", ")
}

// SameForm reports whether the orders of two patterns differ only in their ids.
func (p *Pattern) SameForm(other *Pattern) bool {
	form := func(e Exchange) []field { return words(append(e.fields(), e.headers()...)) }
	names := func(e Exchange) (all []string) {
		for _, f := range e.fields() {
			all = append(all, f.name)
		}
		return all
	}
	return p.order.template() == other.order.template() && slices.Equal(form(p.order), form(other.order)) &&
		slices.Equal(names(p.order), names(other.order))
}

var (
	// volatileName and timestamp match what differs between two copies of one message.
	volatileName = regexp.MustCompile(
		`(?i)time|date|expir|nonce|sign|digest|hash|mac$|checksum|auth|token|password|cookie|trace|span|b3|length|retry|attempt|balance`)
	timestamp = regexp.MustCompile(`^(\d{4}-\d\d-\d\d.*|\d+:\d\d.*|20\d{12}|1\d{9}(\d{3})?)$`)
	idName    = regexp.MustCompile(`(?i)(id|key|ref|reference|receipt|number)$`)
	opaque    = regexp.MustCompile(`^\S*\d\S*$|^[A-Za-z]{24,}$`)
	// messageID names a message, and not its payment.
	messageID = regexp.MustCompile(`(?i)^(.*\.)?(request|correlation)_?id$`)
)

func (f field) isVolatile() bool {
	return volatileName.MatchString(f.name) || timestamp.MatchString(f.value)
}

func (f field) isID() bool {
	const shortest = 8
	return !f.isVolatile() && (idName.MatchString(f.name) && f.value != "" || len(f.value) >= shortest && opaque.MatchString(f.value))
}

func ids(fields []field) []field {
	return slices.DeleteFunc(slices.Clone(fields), func(f field) bool { return !f.isID() || messageID.MatchString(f.name) })
}

// words returns the fields that are the same in all messages with one meaning, such as a status.
func words(fields []field) []field {
	return slices.DeleteFunc(slices.Clone(fields), func(f field) bool { return f.isID() || f.isVolatile() })
}

// changedIDs returns the names of the ids that a later message lacks.
func changedIDs(earlier, later []field) (names []string) {
	for _, f := range earlier {
		if f.isID() && !slices.Contains(later, f) {
			names = append(names, f.label())
		}
	}
	return slices.Compact(names)
}
