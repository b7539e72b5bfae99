package reconcile

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/hub/internal/execution/submission"
	"github.com/payhub/payhub/internal/ops"
	model "github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/rowmatch"
)

// Habits are what a rail declares about its statements.
type Habits struct {
	Calendar rail.Calendar
	// Submits is true if its payouts go out in submissions, which have an execution date.
	Submits bool
	// WithinDays is how many banking days after its execution a payment's row may come.
	WithinDays int
	// ReferenceLength is how many characters of a member's short reference the provider keeps; 0 is all.
	ReferenceLength int
	// Account is what its statements call the account; empty if that is not known.
	Account string
}

// membership describes the attempt of a payout that is in a submission at its place of transit.
type membership struct {
	Submission, Operation string
	IsRejected            bool `json:",omitempty"`
}

// rowWindow has a time, in ms since the epoch, on the first and on the last day whose statement may have a payment's row.
type rowWindow struct{ First, Last int64 }

// startOfBankingDay returns that of the day on which something that was sent at a time is executed, or of a later one. The day begins
// in the tenant's zone, as those of statements do.
func (r *rules) startOfBankingDay(h Habits, sent int64, later int) int64 {
	end := h.Calendar.EndOfBankingDay(time.UnixMilli(sent), later)
	return startOf(end.Add(-12*time.Hour), r.day.from.Location()).UnixMilli()
}

// addWindow adds a payment's membership, and the days on which its row may come.
func (r *rules) addWindow(p *payment, t *ops.PaymentRecord) {
	var member *model.Operation
	for _, o := range memberships(t) {
		if ops.PlaceRailPrefix+t.Payment.PlaceOf(o).Rail == p.Transit.Place {
			member = o
		}
	}
	habits, sent := r.habits[p.Transit.Place], max(p.Started, p.Completed)
	if member != nil {
		p.Transit.Member = membership{member.Member.Submission, member.Reference, submission.StandingOf(t.Payment, member) == rowmatch.Rejected}
		// A sealing just after a cut-off still counts for it, if the payout was waiting by then.
		sent = max(p.Started, member.ParkedAt, member.SentAt-submission.CutOffGrace.Milliseconds())
	}
	if habits.WithinDays > 0 || habits.Submits && member != nil {
		p.Transit.Window = rowWindow{
			First: max(r.startOfBankingDay(habits, sent, 0), p.Started),
			Last:  max(r.startOfBankingDay(habits, sent, habits.WithinDays), p.Completed+cutoffMargin.Milliseconds()),
		}
	}
}

// isPastWindow reports whether the statements reach from the first to the last day on which a payment's row may come. The balances show
// a missing one in between.
func (r *rules) isPastWindow(p *payment) bool {
	window := p.Transit.Window
	return slices.ContainsFunc(r.statements, func(s ops.StoredStatement) bool { return s.From <= window.First && covers(&s, p) }) &&
		slices.ContainsFunc(r.statements, func(s ops.StoredStatement) bool { return s.To > window.Last && covers(&s, p) })
}

// loadInTransit copies the payments of earlier days that no earlier statement had to have, or whose rows may be in one of the day's
// files. That precedes the reading of the rows, because the store cannot find a payment by a cut reference.
func (r *intake) loadInTransit(ctx context.Context, content []byte) error {
	const maxDaysBack = 31
	today, oldest := r.day.from.UnixMilli(), r.day.from.AddDate(0, 0, -maxDaysBack)
	since, provedUntil := r.day.from, map[string]int64{}
	startOfFile := sync.OnceValues(func() (int64, error) { return r.startOfFile(ctx, content) })
	for place, habits := range r.habits {
		if !habits.Submits && habits.WithinDays == 0 {
			continue
		}
		isCompared := r.options != nil && (r.options.Rail == "" || ops.PlaceRailPrefix+r.options.Rail == place)
		until, begins := int64(0), today
		if isCompared && len(content) > 0 {
			var err error
			if begins, err = startOfFile(); err != nil {
				return err
			}
		}
		for _, s := range r.statements {
			if !slices.Contains(s.Summary.Places, place) {
				continue
			}
			if s.Date == r.date {
				isCompared, begins = true, min(begins, s.From)
			}
			if s.Date < r.date {
				until = max(until, s.To)
			}
		}
		if !isCompared {
			continue
		}
		provedUntil[place] = min(cmp.Or(until, today), begins)
		for since.After(oldest) && r.startOfBankingDay(habits, since.UnixMilli()-1, habits.WithinDays) >= provedUntil[place] {
			since = since.AddDate(0, 0, -1)
		}
	}
	if since.Equal(r.day.from) {
		return nil
	}
	add := func(t *ops.PaymentRecord) error {
		p := r.paymentOf(t)
		if until, isCompared := provedUntil[p.Transit.Place]; isCompared && p.Transit.Window.Last >= until {
			r.addPayment(t, p, true)
		}
		return r.scratch.err
	}
	return errors.Join(
		r.payments.Started(ctx, r.tenant, ops.Period{From: since.UnixMilli(), To: today}, add),
		r.payments.Unfinished(ctx, r.tenant, since.UnixMilli(), add),
	)
}

// cutReferences returns what a provider that cuts references prints for a payment.
func (r *rules) cutReferences(p *payment) []string {
	length := r.habits[p.Transit.Place].ReferenceLength
	if length == 0 || p.Transit.Member.Operation == "" {
		return nil
	}
	cut := rowmatch.Cut(p.Transit.Member.Operation, length)
	return []string{cut, strings.ToUpper(cut)}
}
