package submission

import (
	"cmp"
	"slices"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// Group is what the members of a submission have in common.
type Group struct {
	Currency money.Currency `json:"currency"`
	Batch    string         `json:"batchId,omitempty"`
	// Suspect is true for payouts that may have been submitted before a restore. Former is the id that their journals name, if any.
	Suspect bool   `json:"suspect,omitempty"`
	Former  string `json:"former,omitempty"`
	// Epoch is the time of the last restore before the gathering, in ms since the epoch; 0 if there was none.
	Epoch int64 `json:"epoch,omitempty"`
}

// sealing fixes a submission.
type sealing struct {
	Count int          `json:"count"`
	Total money.Amount `json:"total"`
	// Content is the blob that has the members.
	Content       string    `json:"content"`
	At            time.Time `json:"at"`
	ExecutionDate string    `json:"executionDate"`
	Identity      string    `json:"identity"`
}

// kind is what an event records.
type kind string

const (
	opened kind = "opened"
	closed kind = "closed"
	sealed kind = "sealed"
	// sending precedes each copy, and each download. notSent takes back the last one, and unanswered ends it without an outcome.
	sending    kind = "sending"
	notSent    kind = "notSent"
	unanswered kind = "unanswered"
	received   kind = "received"
	refused    kind = "refused"
	doubted    kind = "doubted"
	decided    kind = "decided"
	withdrawn  kind = "withdrawn"
	wasRestore kind = "restored"
	// contested only sets Contested, and debited and credited each record one sum that the provider has booked for members.
	contested kind = "contested"
	debited   kind = "debited"
	credited  kind = "credited"
	// announced means that the members have the news up to an entry.
	announced kind = "announced"
	ended     kind = "ended"
)

// event is an entry of a submission's register.
type event struct {
	Kind kind   `json:"kind"`
	Node string `json:"node"`
	// By is an operator, and Action is that operator's action.
	By       string            `json:"by,omitempty"`
	Action   string            `json:"action,omitempty"`
	Decision contract.Decision `json:"decision,omitempty"`
	Reason   string            `json:"reason,omitempty"`

	Group   *Group   `json:"group,omitempty"`
	Sealing *sealing `json:"sealing,omitempty"`
	Refusal *refusal `json:"refusal,omitempty"`
	booking
	File *storedFile `json:"storedFile,omitempty"`
	// ProviderReference is the provider's name for the submission.
	ProviderReference string `json:"providerReference,omitempty"`
	// Until is the deadline of the step that the event begins.
	Until      time.Time `json:"until,omitzero"`
	ExpectedBy time.Time `json:"expectedBy,omitzero"`
	Duplicate  bool      `json:"duplicate,omitempty"`
	// Contested means that the provider may have rejected members whose journals do not show it.
	Contested bool `json:"contested,omitempty"`
	// Final forbids further copies.
	Final    bool  `json:"final,omitempty"`
	Epoch    int64 `json:"epoch,omitempty"`
	Sequence int32 `json:"sequence,omitempty"`

	at time.Time
}

// booking has one sum. A credit has a key of its own, because releases before data format 7 would count it as a debit.
type booking struct {
	Debit  *bookedSum `json:"debit,omitempty"`
	Credit *bookedSum `json:"credit,omitempty"`
}

// refusal is a provider's rejection of a whole submission.
type refusal struct {
	Code   contract.Code `json:"code,omitempty"`
	Halted bool          `json:"halted,omitempty"`
	Scope  string        `json:"scope,omitempty"`
	// Blamed is a blob with the members that a halted refusal rejects for reasons of their own. Their journals have only the refusal.
	Blamed string `json:"blamed,omitempty"`
}

// transmission is what is known of a submission's way to its provider.
type transmission struct {
	// file is nil until the first copy, and for a rail that has no file stored.
	file *storedFile
	// copies counts the requests and downloads that may have reached the provider.
	copies int
	// due is true while the hub owes a copy: the first, or one that an operator has ordered. sendBy ends that, and the repeats.
	due    bool
	sendBy time.Time
	// last is the entry of the latest copy, wasDue is due before it, and inFlight is true until it has ended.
	last     int32
	lastAt   time.Time
	wasDue   bool
	inFlight bool
	// wasTakenOver is true if an operator has downloaded the copy that the hub owed, or was sending.
	wasTakenOver bool
	// failures counts the requests that were not sent since the last one that was, and problem is the latest cause.
	failures int
	problem  string
	// final is true once no further copy may be sent.
	final      bool
	received   bool
	expectedBy time.Time
	// until is when the submission is in doubt without a receipt, or after one without all outcomes.
	until time.Time
	// providerReference is that of the first receipt which had one.
	providerReference string
}

// state is the fold of a submission's register.
type state struct {
	id    string
	group Group
	// events has all entries. instance and length are those of the register's journal.
	events   []event
	instance int64
	length   int32

	closed, ended bool
	sealed        *sealing
	transmission
	doubt string
	// verdict is the event that settles all members which have no outcome of their own: refused, decided or withdrawn.
	verdict *event
	// epoch is that of the last restore which the state knows of. restored is true if one came after the opening.
	epoch    int64
	restored bool
	// version counts the events that an operator's decision must not have missed.
	version int
	// news is the last entry that the members must learn of, and announced is the last one that they have.
	news, announced int32
}

const (
	doubtRestored = "the hub was restored from a backup, and may have sent it, or its members in a later submission"
	doubtSuspect  = "the hub was restored from a backup, and may have submitted these payouts"
)

func (s *state) apply(e event, sequence int32) {
	s.events, s.length = append(s.events, e), sequence
	switch e.Kind {
	case opened:
		s.group, s.epoch = *e.Group, e.Group.Epoch
	case closed:
		s.closed = true
	case sealed:
		s.sealed, s.due, s.sendBy = e.Sealing, !s.group.Suspect, e.Until
		if s.group.Suspect { // its members are in doubt already
			s.final, s.doubt = true, doubtSuspect
		}
	case sending, notSent, unanswered:
		s.transmission.apply(e, sequence)
	case received:
		s.receive(e)
	case doubted:
		s.setDoubt(e.Reason, e.Final)
	case decided:
		s.decide(e)
	case refused, withdrawn:
		s.settle(e)
	case wasRestore:
		s.restore(e)
	case announced:
		s.announced = max(s.announced, e.Sequence)
	case ended:
		s.closed, s.ended, s.doubt, s.due, s.final = true, true, "", false, true
	}
}

func (t *transmission) apply(e event, sequence int32) {
	switch e.Kind {
	case sending:
		if t.due {
			t.until = e.Until
		}
		t.copies++
		t.wasTakenOver = e.By != "" && (t.due || t.inFlight || t.wasTakenOver)
		t.file = cmp.Or(t.file, e.File)
		t.last, t.lastAt, t.wasDue, t.due = sequence, e.at, t.due, false
		t.inFlight = t.inFlight || e.By == ""
	case notSent:
		t.copies--
		t.failures++
		t.due, t.inFlight, t.problem = t.wasDue && !t.final, false, e.Reason
	case unanswered:
		t.inFlight, t.failures, t.problem = false, 0, e.Reason
	}
}

func (s *state) receive(e event) {
	s.received, s.final, s.due, s.inFlight, s.problem = true, true, false, false, ""
	s.providerReference = cmp.Or(s.providerReference, e.ProviderReference)
	s.version++
	if e.Duplicate {
		s.copies = max(s.copies, 2)
	}
	if e.Until.IsZero() { // it only counts a copy
		return
	}
	s.until, s.expectedBy = e.Until, e.ExpectedBy
	if s.doubt != "" {
		s.doubt, s.news = "", s.length
	}
}

func (s *state) setDoubt(reason string, final bool) {
	s.doubt, s.news, s.due = reason, s.length, false
	if final {
		s.final = true
		s.version++
	}
}

func (s *state) decide(e event) {
	switch {
	case e.Decision == contract.DecideReceived:
		s.receive(e)
	case e.Decision == contract.DecideResend && !e.Final:
		s.due, s.sendBy, s.failures, s.doubt, s.news = true, e.Until, 0, "", s.length
		s.version++
	default:
		s.settle(e)
	}
}

func (s *state) settle(e event) {
	s.verdict, s.news, s.final, s.due, s.inFlight, s.doubt = &e, s.length, true, false, false, ""
	s.version++
}

// restore withdraws every proof that the submission was not sent. It is never sent again, because its members may have moved on.
func (s *state) restore(e event) {
	s.epoch, s.restored, s.closed, s.final, s.due, s.inFlight = e.Epoch, true, true, true, false, false
	s.version++
	switch {
	case s.sealed == nil, s.ended:
	case s.verdict != nil && s.verdict.Kind == decided && !s.releases(): // no further attempt follows such a decision
	case s.verdict == nil && s.received && s.doubt == "":
	default:
		s.verdict = nil
		s.setDoubt(doubtRestored, true)
	}
}

// abandoned reports whether a restore came before the sealing. The members then find out for themselves what may have happened.
func (s *state) abandoned() bool { return s.restored && s.sealed == nil }

// neverSent reports whether the submission provably has not left the hub.
func (s *state) neverSent() bool {
	return s.copies == 0 && !s.received && !s.restored && !s.group.Suspect
}

// isSoleCopy reports whether the provider can have had no other copy of the members.
func (s *state) isSoleCopy() bool { return s.copies <= 1 && !s.restored && !s.group.Suspect }

// isContested reports whether the provider may have rejected any member, so that its word about the whole pays none. That never ends.
func (s *state) isContested() bool {
	return slices.ContainsFunc(s.events, func(e event) bool { return e.Contested })
}

// releases reports whether the verdict takes the members out of the submission.
func (s *state) releases() bool {
	switch v := s.verdict; {
	case v == nil:
		return false
	case v.Kind == withdrawn, v.Decision == contract.DecideResend:
		return true
	}
	return false
}

// isGivenUp reports whether the members are treated as not paid, so that the provider must not execute the submission.
func (s *state) isGivenUp() bool {
	return s.verdict != nil && s.verdict.Decision != contract.DecideDone
}

// isOpen reports whether the submission is sealed, and awaits its provider or an operator.
func (s *state) isOpen() bool { return s.sealed != nil && s.verdict == nil && !s.ended }

func (s *state) lastEvent() event { return s.events[len(s.events)-1] }
