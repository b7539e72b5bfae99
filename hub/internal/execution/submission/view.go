package submission

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/execution/executor"
	"github.com/payhub/payhub/internal/payment"
)

// State is where a submission stands.
type State string

// The states.
const (
	Gathering State = "GATHERING"
	Sealed    State = "SEALED" // it waits to be sent, or downloaded
	Sent      State = "SENT"   // the provider has not confirmed it yet
	Received  State = "RECEIVED"
	InDoubt   State = "IN_DOUBT"
	Completed State = "COMPLETED" // each member has an outcome
	Refused   State = "REFUSED"
	Decided   State = "DECIDED"   // an operator has called it done or rejected
	Withdrawn State = "WITHDRAWN" // its members have left it
)

// Summary is a submission as operators see it.
type Summary struct {
	Tenant string `json:"tenantId"`
	Rail   string `json:"rail"`
	ID     string `json:"id"`
	State  State  `json:"state"`
	Reason string `json:"reason,omitempty"`
	Batch  string `json:"batchId,omitempty"`
	// Former is the id under which the members may have been sent before a restore.
	Former string `json:"formerId,omitempty"`
	// Count is that of the payouts which have joined until the sealing, and Total is missing until then.
	Count         int              `json:"count"`
	Total         *contract.Amount `json:"total,omitempty"`
	OpenedAt      time.Time        `json:"openedAt"`
	SealedAt      time.Time        `json:"sealedAt,omitzero"`
	ExecutionDate string           `json:"executionDate,omitempty"`
	// Deadline is that of the present state: the cut-off, or when it is withdrawn or in doubt.
	Deadline time.Time `json:"deadline,omitzero"`
	Copies   int       `json:"copies"`
	// HasFile is true if the rail exchanges files, and Manual if operators carry them.
	HasFile   bool                `json:"hasFile"`
	Manual    bool                `json:"manual"`
	Decisions []contract.Decision `json:"decisions"`
	// FileName and Checksums are those of every copy. They are missing until the first.
	FileName  string    `json:"fileName,omitempty"`
	Checksums Checksums `json:"checksum,omitzero"`
	// IsUnsent is true while the hub owes a copy, and its last attempt has failed.
	IsUnsent bool `json:"-"`
}

// Detail is a submission with its history and some of its members.
type Detail struct {
	Summary
	History []Step   `json:"history"`
	Members []Member `json:"members"`
	// Next is the offset of the next members; 0 after the last.
	Next int `json:"next,omitempty"`
}

// Step is an entry of a submission's history.
type Step struct {
	At       time.Time         `json:"at"`
	Event    string            `json:"event"`
	By       string            `json:"by,omitempty"`
	Decision contract.Decision `json:"decision,omitempty"`
	Reason   string            `json:"reason,omitempty"`
}

// Member is a payout of a submission, with the present state of its operation.
type Member struct {
	TransactionID  string          `json:"transactionId"`
	ShortReference string          `json:"reference"`
	Payee          contract.Party  `json:"payee"`
	Name           string          `json:"payeeName,omitempty"`
	Amount         contract.Amount `json:"amount"`
	State          payment.State   `json:"state,omitempty"`
	Reason         string          `json:"reason,omitempty"`
}

func (s *state) name() State {
	switch {
	case s.sealed == nil && s.ended, s.releases():
		return Withdrawn
	case s.sealed == nil:
		return Gathering
	case s.verdict != nil && s.verdict.Kind == refused:
		return Refused
	case s.verdict != nil:
		return Decided
	case s.ended:
		return Completed
	case s.doubt != "":
		return InDoubt
	case s.received:
		return Received
	case s.due:
		return Sealed
	}
	return Sent
}

func (q *Queue) summarize(ctx context.Context, s *state, can rail.Capabilities) (Summary, error) {
	sum := Summary{
		Tenant: q.on.Place.Tenant, Rail: q.on.Place.Rail, ID: s.id, State: s.name(), Reason: cmp.Or(s.doubt, s.problem),
		Batch: s.group.Batch, Former: s.group.Former, OpenedAt: s.events[0].at.UTC(), Copies: s.copies,
		Manual: can.Submissions.Manual, Decisions: s.decisions(),
	}
	sum.IsUnsent = s.failures > 0 && (sum.State == Sealed || sum.State == Sent && s.inFlight && s.wasDue)
	_, sum.HasFile = q.exchanger(can)
	if s.file != nil {
		sum.FileName, sum.Checksums = s.file.Name, s.file.Checksums
	}
	if s.verdict != nil {
		sum.Reason = s.verdict.Reason
	}
	switch sum.State {
	case Gathering:
		if cutOff, found := can.Submissions.Calendar.NextCutOff(sum.OpenedAt); found && !s.group.Suspect {
			sum.Deadline = cutOff.UTC()
		}
		listed, _, err := q.candidates(ctx, s.id)
		sum.Count = len(listed)
		return sum, err
	case Sealed:
		sum.Deadline = s.sendBy.UTC()
	case Sent, Received:
		sum.Deadline = s.until.UTC()
	}
	if s.sealed != nil {
		sum.Count, sum.Total = s.sealed.Count, new(payment.Wire(s.sealed.Total))
		sum.SealedAt, sum.ExecutionDate = s.sealed.At, s.sealed.ExecutionDate
	}
	return sum, nil
}

// List returns up to limit submissions, newest first, that precede a cursor. It leaves out those that ended without a member.
func (q *Queue) List(ctx context.Context, limit int, before string, onlyOpen bool) (found []Summary, err error) {
	can, err := q.capabilities(ctx)
	if errors.Is(err, ErrNoSubmissions) {
		return nil, nil
	}
	if err != nil { // the outage of an adapter must not hide its submissions
		can.Submissions = &rail.SubmissionRules{}
	}
	all, err := q.listings(ctx)
	if err != nil {
		return nil, err
	}
	for _, l := range slices.Backward(all) {
		_, isFollowed := q.followers.Load(l.ID)
		isLater := before != "" && l.ID[:len(idPrefix)] > before[:min(len(before), len(idPrefix))]
		if isLater || onlyOpen && !isFollowed {
			continue
		}
		s, err := q.read(ctx, l.ID)
		if errors.Is(err, ErrNotFound) || err == nil && isHidden(s, onlyOpen) {
			continue
		}
		if err != nil {
			return nil, err
		}
		sum, err := q.summarize(ctx, s, can)
		if err != nil {
			return nil, err
		}
		if before != "" && sum.Cursor() >= before {
			continue
		}
		if found = append(found, sum); len(found) == limit {
			break
		}
	}
	return found, nil
}

func isHidden(s *state, onlyOpen bool) bool {
	return s.ended && s.sealed == nil || onlyOpen && (s.ended || s.verdict != nil)
}

// idPrefix is the layout of the date that begins an id, and a cursor.
const idPrefix = "S060102"

// Cursor orders the submissions of all rails by their opening.
func (s Summary) Cursor() string { return s.OpenedAt.Format(idPrefix+"150405.000") + s.ID }

// Show returns a submission with up to limit members from an offset.
func (q *Queue) Show(ctx context.Context, id string, offset, limit int) (d Detail, err error) {
	can, err := q.capabilities(ctx)
	if err != nil {
		can.Submissions = &rail.SubmissionRules{}
	}
	s, err := q.read(ctx, id)
	if err != nil {
		return d, err
	}
	if d.Summary, err = q.summarize(ctx, s, can); err != nil {
		return d, err
	}
	for _, e := range s.events {
		if e.Kind != announced {
			d.History = append(d.History, Step{At: e.at.UTC(), Event: string(e.Kind), By: e.By, Decision: e.Decision, Reason: e.Reason})
		}
	}
	members, err := q.content(ctx, s)
	if err != nil {
		return d, err
	}
	if offset+limit < len(members) {
		d.Next = offset + limit
	}
	members = members[min(offset, len(members)):min(offset+limit, len(members))]
	d.Members = make([]Member, len(members))
	err = each(ctx, members, func(ctx context.Context, i int, m member) (err error) {
		d.Members[i], err = q.showMember(ctx, m)
		return err
	})
	return d, err
}

// content returns the members, or until the sealing the candidates without their details.
func (q *Queue) content(ctx context.Context, s *state) (members []member, err error) {
	if s.sealed != nil {
		return q.members(ctx, s)
	}
	listed, _, err := q.candidates(ctx, s.id)
	for _, c := range listed {
		members = append(members, member{candidate: c})
	}
	return members, err
}

func (q *Queue) showMember(ctx context.Context, m member) (shown Member, err error) {
	found, err := q.look(ctx, m.candidate)
	if o := found.operation; o != nil {
		shown.State, shown.Reason = o.State, o.Reason
		if o.Unresolved() && hasOwnDoubt(o) { // The operation may still have the reason of the submission's doubt.
			shown.Reason = o.Notice.Reason
		}
		m = memberOf(m.candidate, executor.RailOperation(0, found.payment, o))
	}
	shown.TransactionID, _, _ = strings.Cut(m.Reference, ":")
	shown.ShortReference, shown.Payee, shown.Name = rail.ShortReference(m.Reference), m.Party, m.Name
	if m.Amount.Currency != "" {
		shown.Amount = payment.Wire(m.Amount)
	}
	return shown, err
}
