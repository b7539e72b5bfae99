package badday

import (
	"slices"
	"time"
)

type kind string

const (
	transfer kind = "transfer"
	payout   kind = "payout"
	prompt   kind = "prompt"
	paybill  kind = "paybill"
	refund   kind = "refund"
	returned kind = "return"
)

// routed stands for M-PESA with MTN as the second rail.
const routed = "route"

// party is an account at a place.
type party struct{ place, account string }

func (p party) places() []string {
	if p.place == routed {
		return []string{mpesa, mtn}
	}
	return []string{p.place}
}

func (p party) atTenant() bool { return slices.Contains([]string{Amber, Cobalt, Jade}, p.place) }

func (p party) owns(e entry) bool {
	return slices.Contains(p.places(), e.place) && (e.account == p.account || e.account == "")
}

// payment is what a caller wants, and the evidence of what became of it.
type payment struct {
	kind      kind
	from, to  party
	shillings int64
	inBatch   bool
	circumstances
	submission
	// listed is the payment in the operations API at the day's end, and unattended is the same before the operator began.
	listed, unattended listing
	status             string // in the payment API
	decision           string
	webhooks           []webhook
	calls              []call
	entries, holds     []entry
}

// circumstances are what the script knows about a payment, and the judge needs.
type circumstances struct {
	// rejection is the reason for which a place or a check may reject the payment.
	rejection string
	// forbidden is set if the payee must not be paid.
	forbidden bool
	// forgotten is set if the hub was reset to a time before the payment.
	forgotten bool
	// inLostMoment is set if a restore may have lost the payment's acceptance.
	inLostMoment bool
	// within is the time after which the payment counts as delayed by others, even if its places were busy. Zero is no limit.
	within time.Duration
	// isTheEvent marks a part of the load under test, which is no bystander when it waits behind the rest.
	isTheEvent bool
	// ordinary marks the day's traffic, unlike the payments that an event makes.
	ordinary bool
	// cancelled is when the hub accepted its cancellation.
	cancelled time.Time
	// free is set if staff had removed the fee before the payment.
	free bool
}

// submission is what the caller saw.
type submission struct {
	sent, accepted time.Time
	refusals       []refusal
	id, batchID    string
	// node has accepted it.
	node      string
	throughV1 bool
	// responded is when the caller got the acceptance, and repeat sends its request again.
	responded time.Time
	repeat    func() error
}

type refusal struct {
	at time.Time
	response
}

type webhook struct {
	EventNumber   int64
	TransferState string
}

func (p *payment) tenant() string {
	if p.from.atTenant() {
		return p.from.place
	}
	return p.to.place
}

func (p *payment) places() []string { return append(p.from.places(), p.to.places()...) }

// arrived reports whether a rail began the payment, so that it has no caller and cannot be rejected.
func (p *payment) arrived() bool { return p.kind == paybill || p.kind == returned }

// fee returns the cents that Tariff charges the payer.
func (p *payment) fee() int64 {
	if p.from.place == Amber && p.kind != refund && !p.free {
		return 25
	}
	return 0
}

// moved returns the cents that the payer has lost and the payee has gained.
func (p *payment) moved() (debited, credited int64) {
	for _, e := range p.entries {
		if p.from.owns(e) {
			debited -= e.cents
		} else {
			credited += e.cents
		}
	}
	return debited, credited
}

// life runs from the acceptance to the end, or to now.
func (p *payment) life() period {
	if p.listed.final() {
		return period{p.accepted, time.UnixMilli(p.listed.EndedAt)}
	}
	return period{p.accepted, time.Now()}
}
