package observer

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// StepFlow is the step of a status whose code is the flow's own: it ended before any money job.
const StepFlow = "flow"

// The codes of such a status if the flow states none.
const (
	CodeCancelled      contract.Code = "CANCELLED"
	CodeRejectedByFlow contract.Code = "REJECTED_BY_FLOW"
)

// Status is the status of the payment by its own flow. What happened after that flow's end is added by package late.
func (p *Payment) Status() contract.Status {
	if p.Legs != nil {
		return p.Legs.Status()
	}
	s := p.withJobsChecked(p.byResults())
	// A decision about a payment with an open hold counts only once the check of that hold has booked or released it.
	if !p.Ended || s.State != contract.InDoubt || p.Decided() == "" || p.HoldOpen() {
		return s
	}
	if p.Decision.Decision == contract.DecideDone {
		return contract.Status{State: contract.Committed, Step: s.Step}
	}
	return contract.Status{State: contract.Aborted, Step: s.Step, Code: contract.CodeOther, Reason: contract.ReasonDecided}
}

// HoldOpen reports whether the payer's money is held at an account system of this hub, or may be, as far as the flow got.
func (p *Payment) HoldOpen() bool {
	s := p.Steps()
	held := s.Hold.Outcome == contract.Done || s.Hold.Outcome == contract.Unknown || s.Hold.Source == contract.SourceOperator
	return held && !isElsewhere(s.Hold) && s.Book.Outcome != contract.Done && s.Release.Outcome != contract.Done
}

// CreditedLocally reports whether the flow ordered the agreed credit, and no other, under the standard key. The payee's account system
// can then be queried for it.
func (p *Payment) CreditedLocally() bool {
	credit := p.Intent(contract.OpCredit)
	return credit != nil && credit.Key == contract.Key(p.Terms.TransactionID, contract.OpCredit) && credit.Tenant == p.Terms.PayeeTenant &&
		!differ(credit.Amount, p.Terms.Amount) &&
		!slices.ContainsFunc(p.Intents, func(i Intent) bool { return i.Operation == contract.OpCredit && i.Key != credit.Key })
}

// PaysByOwnTask reports whether the flow has run a task that the hub does not know after its first money job, and has ordered no credit
// but that of a fee. If the payee is paid, that task has done it.
func (p *Payment) PaysByOwnTask() bool {
	creditsPayee := func(i Intent) bool {
		return i.Operation == contract.OpCredit && !strings.HasPrefix(i.Key, p.Terms.TransactionID+":fee")
	}
	return p.OwnJob+p.UnknownJob != "" && len(p.Intents) > 0 && !slices.ContainsFunc(p.Intents, creditsPayee)
}

func (p *Payment) byResults() contract.Status {
	if p.unreadable != nil {
		return doubt("", "the payment's variables cannot be read: "+p.unreadable.Error())
	}
	if imported := p.Terms.Imported; imported != nil {
		return imported.Status()
	}
	steps := p.Steps()
	s := steps.Status()
	switch {
	case p.Terms.Incoming:
		r := p.Reported
		r.Credit = steps.Credit
		if r.SchemeState == "" && !p.Ended { // a copy of an earlier flow, whose fulfilment the switch has not confirmed yet
			r.SchemeState = string(contract.Received)
		}
		text, _ := json.Marshal(r) // strings only
		s = contract.IncomingState(text)
	case s.Step == contract.VarQuote && steps.Quote.Source == contract.SourceHook:
		s.Step = StepFlow
	case p.booking(steps):
		s = contract.Status{State: contract.Reserved, Step: contract.VarBook}
	}
	switch {
	case s.State.Final():
		return withPostingsChecked(p, p.confirmed(s))
	case p.Ended && s.State == contract.Received && p.untouched():
		return p.endedEarly()
	case p.Ended && s.State == contract.Reserved && p.UnknownPayout() != "":
		return doubt(contract.VarCredit, "the flow ended after its job "+p.UnknownPayout()+", which may have paid the payee")
	case p.Ended:
		return s.Ended()
	case p.Incidents > 0:
		return s.Stuck()
	}
	return s
}

// booking reports whether the payment is between its credit and its booking, which every healthy payment is for a moment. The flows of
// Payment Hub EE report a scheme's credit before the booking only when they wait for an operator.
func (p *Payment) booking(s contract.Steps) bool {
	return !p.Ended && s.Credit.Outcome == contract.Done && s.Book.Outcome == "" && s.Release.Outcome == "" &&
		(s.Credit.Source == "" || s.Credit.Source == SourceConnector || p.Intent(contract.OpHold) != nil)
}

// Steps are the results that count: those that the flow reported, corrected by those of the account systems.
func (p *Payment) Steps() contract.Steps {
	r := p.Reported
	// A job without a result is normal while the flow waits for it, and unknown once the flow has ended or released the hold.
	release := p.effective(contract.OpRelease, r.Release, p.Ended)
	abandoned := p.Ended || release.Outcome == contract.Done
	return contract.Steps{
		PayerLookup: r.PayerLookup.Result, PayeeLookup: r.PayeeLookup.Result, Quote: r.Quote.Result,
		Hold:    p.effective(contract.OpHold, r.Hold, p.Ended),
		Credit:  p.effective(contract.OpCredit, r.Credit, abandoned),
		Book:    p.effective(contract.OpBook, r.Book, abandoned),
		Release: release,
	}
}

// effective weighs a reported result against the journaled one. A flow can raise a doubt, but only the account system or an
// operator can end one.
func (p *Payment) effective(op contract.Operation, reported contract.Result, abandoned bool) contract.Result {
	intent := p.Intent(op)
	if intent == nil || reported.Outcome == contract.Unknown {
		return reported
	}
	certain := reported.Outcome == contract.Done || reported.Outcome == contract.Rejected
	switch known := intent.Result; {
	case certain && reported.Outcome == known.Outcome, certain && reported.Source == contract.SourceOperator && known.Outcome != contract.Done:
		return reported
	case known.Outcome != "":
		return known
	case certain || abandoned:
		return contract.Result{Outcome: contract.Unknown, Reason: "the account system has not confirmed it"}
	}
	return reported
}

// Intent is the payment's own operation of a kind: the one with the standard key, or else the first. A flow with external money jobs
// has its own operation there, and another key is a further one. Intent is nil if none was ordered.
func (p *Payment) Intent(op contract.Operation) (found *Intent) {
	for i := range p.Intents {
		intent := &p.Intents[i]
		if intent.Operation == op && (found == nil && !p.External || intent.Key == contract.Key(p.Terms.TransactionID, op)) {
			found = intent
		} else if found != nil && found.Result.Outcome == contract.Rejected && intent.Operation == op && retries(intent.Key, contract.Key(p.Terms.TransactionID, op)) {
			found = intent
		}
	}
	return found
}

// retries reports whether a key is the standard one with a number: a rejection is final for its key, so a retry needs another.
func retries(key, standard string) bool {
	number, found := strings.CutPrefix(key, standard+":")
	_, err := strconv.Atoi(number)
	return found && err == nil
}

// Misdirected reports whether the hold, or a credit to an account, is not on the account that the terms name, or else on the one that
// the lookup of its party found.
func (p *Payment) Misdirected(credited string) bool {
	other := func(account, found string) bool { return account != "" && found != "" && account != found }
	hold := p.Intent(contract.OpHold)
	payer := cmp.Or(p.Terms.PayerAccount, p.Reported.PayerLookup.Account)
	payee := cmp.Or(p.Terms.PayeeAccount, p.Reported.PayeeLookup.Account)
	return other(credited, payee) || hold != nil && other(hold.Account, payer)
}

// confirmed returns a final status unless an intent contradicts it: one for another amount or account than the terms, or a further one,
// such as a custom flow's fee, that has moved money in an aborted payment.
func (p *Payment) confirmed(s contract.Status) contract.Status {
	if s.State == contract.Committed && p.Disputed {
		if d := p.Terms.Declared; d != nil && d.Paybill { // The account system's connector credits the amount of the confirmation.
			return doubt(contract.VarHold, "the provider has confirmed "+p.References[OtherAmount]+", which is not the validated amount")
		}
		return doubt(contract.VarHold, "the payee is credited with the payment's amount, but the provider reports "+p.References[OtherAmount])
	}
	switch outstanding := s.State == contract.Committed && p.feeOutstanding(); {
	case outstanding && p.Ended:
		return doubt(contract.VarBook, "the payer is debited for a fee that is not credited to the fee account")
	case outstanding && p.Incidents == 0:
		return contract.Status{State: contract.Reserved, Step: contract.VarBook}
	}
	for i := range p.Intents {
		intent := &p.Intents[i]
		if intent.Operation != contract.OpCredit && intent.Operation != contract.OpBook {
			continue
		}
		own, op := intent == p.Intent(intent.Operation), string(intent.Operation)
		switch {
		case own && s.State == contract.Committed && !p.Terms.quoted() && differ(intent.Amount, p.Terms.Amount) && !p.splitWithFees():
			return doubt(op, fmt.Sprintf("the flow ordered a %s of %s %s, which is not the payment's amount", op, intent.Amount.Value, intent.Amount.Currency))
		case own && s.State == contract.Committed && p.Misdirected(intent.Account):
			return doubt(op, "the flow moved the money between other accounts than those of the payer and the payee")
		case !own && p.Ended && s.State == contract.Aborted && intent.Result.Outcome != contract.Rejected:
			return doubt(op, "the payment failed, but its further operation "+intent.Key+" has moved money, or may have")
		}
	}
	return s
}

// feeOutstanding reports whether a hook has set a fee that is not credited yet.
func (p *Payment) feeOutstanding() bool {
	fee := p.Reported.HookFee
	if p.Length == 0 { // no journal
		return fee.Account != "" && !fee.Credited
	}
	return fee.Account != "" && !slices.ContainsFunc(p.Intents, func(i Intent) bool {
		return i.Operation == contract.OpCredit && strings.HasPrefix(i.Key, p.Terms.TransactionID+":fee") && i.Result.Outcome == contract.Done
	})
}

// splitWithFees reports whether the amounts differ from the terms only by further credits, such as a fee that is taken from the amount
// or added to it: the payee got at most the amount, the payer paid at least the amount, and nothing was lost in between.
func (p *Payment) splitWithFees() bool {
	minor := func(i *Intent) int64 {
		a := p.Terms.Amount // an operation without an intent went through a scheme
		if i != nil {
			a = i.Amount
		}
		sum, _ := money.Parse(a.Value, p.Terms.Amount.Currency)
		if a.Currency != p.Terms.Amount.Currency {
			return -1
		}
		return sum.Minor
	}
	own := p.Intent(contract.OpCredit)
	agreed, booked, credited := minor(nil), minor(p.Intent(contract.OpBook)), minor(own)
	if credited <= 0 || credited > agreed || booked < agreed {
		return false
	}
	for i := range p.Intents {
		if intent := &p.Intents[i]; intent != own && intent.Operation == contract.OpCredit && intent.Result.Outcome == contract.Done {
			credited += minor(intent)
		}
	}
	return credited == booked
}

func differ(a, b contract.Amount) bool {
	one, err := money.Parse(a.Value, a.Currency)
	other, otherErr := money.Parse(b.Value, b.Currency)
	return err == nil && otherErr == nil && one != other
}

func (p *Payment) attempted() bool { return p.External || len(p.Intents) > 0 }

// untouched reports whether the journal proves that no money was held or moved. A flow whose tasks are all unknown proves it only by
// ending with an error of its own.
func (p *Payment) untouched() bool {
	return p.Length > 0 && !p.attempted() && p.Reported.Hold.Outcome == "" && (!p.Opaque || !p.Cancelled && p.ErrorCode != "")
}

func (p *Payment) endedEarly() contract.Status {
	code, reason := CodeRejectedByFlow, "the flow ended before any money was held or moved"
	if p.Cancelled {
		code, reason = CodeCancelled, "the payment was cancelled before any money was held or moved"
	}
	return contract.Status{State: contract.Aborted, Step: StepFlow, Code: cmp.Or(contract.Code(p.ErrorCode), code), Reason: cmp.Or(p.ErrorMessage, reason)}
}

func doubt(step, reason string) contract.Status {
	return contract.Status{State: contract.InDoubt, Step: step, Reason: reason}
}
