package payment

import (
	"cmp"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// Starts is what a flow has tried to pass on of its payment's credits. In a [Report] it has only the news, and the report nothing else.
type Starts struct {
	Attempts []StartAttempt `json:"attempts,omitempty"`
	// Reviewed is true once the settlement has found the outcome of each, and has told an operator of money that has stayed.
	Reviewed bool `json:"reviewed,omitempty"`
}

// StartAttempt is the result of the start tasks with one name.
type StartAttempt struct {
	Name string `json:"start"`
	// Leg is the credit that is passed on, or the leg of the party that Grant serves. It is empty for a grant that does not exist.
	Leg   string `json:"leg"`
	Grant string `json:"grant,omitempty"`
	// TransactionID is empty if the task was rejected, and so has ordered nothing.
	TransactionID string `json:"transactionId,omitempty"`
	// Amount is what was to be paid, and MaxDebit has the fees too. They are zero if the request had no valid ones.
	Amount   money.Amount `json:"amount,omitzero"`
	MaxDebit money.Amount `json:"maxDebit,omitzero"`
	// Failure is the zero value unless the start is known to have failed.
	Failure contract.PaymentFailure `json:"failure,omitzero"`
	// Process has the task, and is empty before data format 9. Tenant is set only if that process is a committed hook.
	Process string `json:"process,omitempty"`
	Tenant  string `json:"tenant,omitempty"`
}

// IsByHook reports whether a committed hook has made the attempt. Leg is then its side.
func (a StartAttempt) IsByHook() bool { return a.Tenant != "" }

// isSameStart reports whether two attempts have one name. A flow shares its names with the processes that it calls, and no hook does.
func (a StartAttempt) isSameStart(b StartAttempt) bool {
	return a.Name == b.Name && a.Tenant == b.Tenant && (!a.IsByHook() || a.Process == b.Process && a.Leg == b.Leg)
}

// Failed reports whether the start has passed nothing on.
func (a StartAttempt) Failed() bool { return a.Failure.Code != "" }

// AttemptOf describes a payment that the flow of another one has started.
func AttemptOf(started *Payment) StartAttempt {
	t := started.Terms
	a := StartAttempt{Name: t.Start.Name, Leg: t.Start.Draw.Leg, TransactionID: t.TransactionID, MaxDebit: t.Start.MaxDebit}
	if granted := t.Granted(); granted.Grant != "" {
		a.Leg, a.Grant, a.Tenant, a.Process = granted.Party, granted.Grant, granted.Tenant, granted.Process
	}
	a.Amount, _ = money.Parse(t.Amount.Value, t.Amount.Currency) // The payment has started with it.
	if failure := OutcomeOf(started).Failure; failure != nil {
		a.Failure = *failure
	}
	return a
}

// apply adopts the news of a report, and reports whether it has any.
func (s *Starts) apply(news Starts) bool {
	for _, a := range news.Attempts {
		s.note(a)
	}
	s.Reviewed = s.Reviewed || news.Reviewed
	return len(news.Attempts) > 0 || news.Reviewed
}

// note adopts an attempt. A name that was rejected may start a payment later.
func (s *Starts) note(a StartAttempt) {
	i := slices.IndexFunc(s.Attempts, a.isSameStart)
	if i < 0 {
		s.Attempts = append(s.Attempts, a)
	} else if known := s.Attempts[i]; a.TransactionID != "" || known.TransactionID == "" {
		a.Process = cmp.Or(a.Process, known.Process)
		s.Attempts[i] = a
	}
}

// recoverStarts adopts the starts that were recorded before a restore. A rejected one has no payment, so nothing else could show it.
func (p *Payment) recoverStarts(recorded *Payment) {
	if !p.Terms.Ruleset().Grants {
		return
	}
	for _, lost := range recorded.Flow.Starts.Attempts {
		if !slices.ContainsFunc(p.Flow.Starts.Attempts, lost.isSameStart) {
			p.Flow.Starts.Attempts = append(p.Flow.Starts.Attempts, lost)
		}
	}
	p.Flow.addGranted(recorded.Flow.Granted...)
}

// awaitsReviewOfStarts leaves out the starts of hooks. Each of those payments reports its own failure.
func (p *Payment) awaitsReviewOfStarts() bool {
	hasStarts := slices.ContainsFunc(p.Flow.Starts.Attempts, func(a StartAttempt) bool { return !a.IsByHook() }) ||
		slices.ContainsFunc(p.Flow.Granted, func(g Granted) bool { return !g.IsByHook() })
	return hasStarts && !p.Flow.Starts.Reviewed && p.finalState() == contract.Committed
}

// UnmetStart returns the last failed start from a leg whose amount the later ones have not passed on; nil if there is none.
func UnmetStart(attempts []StartAttempt, leg *Leg) *StartAttempt {
	var unmet *StartAttempt
	var wanted int64
	for i, a := range attempts {
		switch {
		case a.Leg != leg.ID, a.Grant != "":
		case a.Failed() && a.Amount.IsPositive():
			unmet, wanted = &attempts[i], max(wanted, min(a.Amount.Minor, leg.Amount.Minor))
		case a.Failed():
			unmet, wanted = &attempts[i], leg.Amount.Minor
		default:
			wanted -= a.MaxDebit.Minor
		}
	}
	if wanted <= 0 {
		return nil
	}
	return unmet
}
