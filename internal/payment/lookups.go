package payment

import (
	"cmp"
	"maps"
	"time"
)

// Lookups say where and when the parties were looked up, so that the executor can tell whether the results still hold.
type Lookups struct {
	// Identities name the system that served each place, by [Place.String].
	Identities map[string]string `json:"identities,omitempty"`
	// ByParty lists the legs whose account was found by their party, and not given.
	ByParty []string `json:"byParty,omitempty"`
	// Attributes are those that the account systems have shown of each leg's party, by the leg's id.
	Attributes map[string]map[string]string `json:"attributes,omitempty"`
	// AccountAttributes are those that only the limits and hooks of each leg's own tenant may read, by the leg's id.
	AccountAttributes map[string]map[string]string `json:"accountAttributes,omitempty"`
	// OtherPayees name whom the payee's leg could have credited, if the splits had been computed otherwise: the party of each split
	// task, also of one for zero, and a payee that was replaced.
	OtherPayees []OtherPayee `json:"otherPayees,omitempty"`
	// Submitter is the rail that has found the payee, if it takes submissions.
	Submitter string `json:"submitter,omitempty"`
	// Rounded is true if the payee's markup is the cents of a loan's payout.
	Rounded bool `json:"rounded,omitempty"`
	// At is the time of the oldest result in use, in ms since the epoch. FlowWaited is true if the flow has stopped since, as for a review.
	At         int64 `json:"at,omitempty"`
	FlowWaited bool  `json:"flowWaited,omitempty"`
	// Step is the latest step, and ActiveAt is the time of its latest delivery or report.
	Step     string `json:"step,omitempty"`
	ActiveAt int64  `json:"activeAt,omitempty"`
}

// Spender is the account whose limits a payment counts against.
type Spender struct {
	Account    string
	Attributes map[string]string
}

// flowWait is the shortest time between two steps that counts as a wait. A busy hub takes less, and a person takes more.
const flowWait = 2 * time.Second

func (l *Lookups) noteStep(e Entry) {
	nextStep := l.At != 0 && e.Name != l.Step
	if nextStep && Age(l.ActiveAt, e.At) >= flowWait {
		l.FlowWaited = true
	}
	l.Step, l.ActiveAt = e.Name, e.At
}

func (l *Lookups) noteReport(r Report, now int64) {
	l.ActiveAt = now
	if r.Lookup != nil {
		l.At = cmp.Or(l.At, now)
		l.noteIdentities(r.Lookup.Identities)
	}
}

func (l *Lookups) noteAttributes(found *Lookup) {
	l.Attributes = withAttributes(l.Attributes, found.Attributes)
	l.AccountAttributes = withAttributes(l.AccountAttributes, found.AccountAttributes)
}

func withAttributes(known, found map[string]map[string]string) map[string]map[string]string {
	for id, attributes := range found {
		if known == nil {
			known = map[string]map[string]string{}
		}
		known[id] = maps.Clone(attributes)
	}
	return known
}

// noteIdentities keeps the first identity of each place.
func (l *Lookups) noteIdentities(identities map[string]string) {
	for place, identity := range identities {
		if l.Identities == nil {
			l.Identities = map[string]string{}
		}
		l.Identities[place] = cmp.Or(l.Identities[place], identity)
	}
}

// NeedsRecheck reports whether the parties must be looked up once more before an unsent operation is sent: the payment has waited, or
// its payout goes to another rail than the one that found the payee.
func NeedsRecheck(p *Payment, o *Operation, now int64) bool {
	if !p.Terms.Ruleset().Queues || !p.MayVoid(o) {
		return false
	}
	if isPayout(o) && o.Rail != p.Leg(PayeeLeg).Rail {
		return true
	}
	return p.Lookups.FlowWaited || Age(p.Lookups.At, now) >= DefaultTimeout
}
