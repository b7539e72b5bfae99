package observer

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/payhub/payhub/flows/contract"
)

// postings are the operations that a flow has ordered at the hub's account systems.
type postings struct {
	payment *Payment
	// all have the results that count, which include an operator's decision about one of the four steps.
	all []Intent
}

// withPostingsChecked returns a final status only if the postings bear it out. It checks the payments that have [Terms.CheckPostings],
// and whose payer pays through a hold of the hub's with no scheme or provider involved.
func withPostingsChecked(p *Payment, s contract.Status) contract.Status {
	if !checksPostings(p) || !s.State.Final() {
		return s
	}
	made := postingsOf(p)
	fault := made.openHold()
	paidHere := p.Intent(contract.OpCredit) != nil && !p.PaysByOwnTask()
	if s.State == contract.Committed && paidHere {
		fault = cmp.Or(made.unproven(), made.unbalanced(), made.misplaced(), fault)
	}
	switch {
	case fault == "":
		return s
	case p.Ended || p.Incidents > 0:
		return doubt(contract.VarBook, fault)
	}
	return contract.Status{State: contract.Reserved, Step: contract.VarBook} // The flow may still make the missing posting.
}

// BeyondHoldCheck returns why booking or releasing the hold of an ended payment would not make its postings right; empty if it would,
// or if an operator has decided. The hold check ends only that one hold, and its outcome becomes the payment's status.
func BeyondHoldCheck(p *Payment) string {
	if !checksPostings(p) || p.Decided() != "" {
		return ""
	}
	made := postingsOf(p)
	fault := cmp.Or(made.openHold(), made.furtherPosting())
	if p.Steps().Credit.Outcome == contract.Rejected || p.Intent(contract.OpCredit) == nil {
		return fault
	}
	return cmp.Or(fault, made.misplaced())
}

func checksPostings(p *Payment) bool {
	return p.Terms.CheckPostings && !p.External && p.Intent(contract.OpHold) != nil
}

// furtherPosting names a credit or a booking beside the payment's own that has moved money, or may have.
func (m postings) furtherPosting() string {
	for _, i := range m.all {
		moves := i.Operation == contract.OpCredit || i.Operation == contract.OpBook
		if moves && i.Result.Outcome != contract.Rejected && i.Key != m.payment.Intent(i.Operation).Key {
			return "the flow has also ordered the operation " + i.Key
		}
	}
	return ""
}

func postingsOf(p *Payment) postings {
	s := p.Steps()
	steps := map[contract.Operation]contract.Result{
		contract.OpHold: s.Hold, contract.OpCredit: s.Credit, contract.OpBook: s.Book, contract.OpRelease: s.Release,
	}
	all := slices.Clone(p.Intents)
	for i, intent := range all {
		result, isStep := steps[intent.Operation]
		if isStep && p.Intent(intent.Operation) == &p.Intents[i] {
			all[i].Result = result
		}
	}
	return postings{p, all}
}

// openHold names a further hold that is neither booked nor released. The status of an ABORTED payment already covers its own hold.
func (m postings) openHold() string {
	own := m.payment.Intent(contract.OpHold)
	committed := m.payment.Steps().Book.Outcome == contract.Done
	for _, hold := range m.all {
		if hold.Operation != contract.OpHold || hold.Result.Outcome == contract.Rejected {
			continue
		}
		if hold.Key == own.Key && !committed {
			continue
		}
		ends := func(i Intent) bool {
			executed := i.Result.Outcome == contract.Done || i.Result.Code == contract.CodeAlreadyReversed
			return executed && i.HoldKey == hold.Key && i.Tenant == hold.Tenant
		}
		if !slices.ContainsFunc(m.all, ends) {
			return "the flow has neither booked nor released the hold " + hold.Key
		}
	}
	return ""
}

// unproven names a posting that may not have moved money in this payment. Under a key that an earlier payment has used, an account
// system replays that payment's receipt, but the hub has rejected the hold.
func (m postings) unproven() string {
	for _, i := range m.all {
		if m.payment.Ended && i.Result.Outcome == "" {
			return "the outcome of the operation " + i.Key + " is not known"
		}
		if i.Operation != contract.OpBook || i.Result.Outcome != contract.Done {
			continue
		}
		isItsHold := func(hold Intent) bool {
			return hold.Operation == contract.OpHold && hold.Key == i.HoldKey && hold.Result.Outcome != contract.Rejected
		}
		if !slices.ContainsFunc(m.all, isItsHold) {
			return "the booking " + i.Key + " is not of a hold of this payment: put transactionId into each key"
		}
	}
	return ""
}

// unbalanced names a currency in which the credits differ from the bookings. A conversion has no such balance.
func (m postings) unbalanced() string {
	if m.payment.Terms.PayerCurrency != "" {
		return ""
	}
	signs := map[contract.Operation]int64{contract.OpCredit: 1, contract.OpBook: -1}
	sums := map[string]int64{}
	for _, i := range m.all {
		if i.Result.Outcome == contract.Done {
			sums[i.Amount.Currency] += signs[i.Operation] * minorIn(i.Amount, i.Amount.Currency)
		}
	}
	for _, currency := range slices.Sorted(maps.Keys(sums)) {
		if sums[currency] != 0 {
			return "the flow's credits in " + currency + " differ from its bookings"
		}
	}
	return ""
}

// misplaced names a party whose posting is at another tenant. After a job that the hub does not know, the credit may be that of
// a settlement account.
func (m postings) misplaced() string {
	p := m.payment
	if at := p.Intent(contract.OpHold).Tenant; at != p.Terms.Owner() {
		return fmt.Sprintf("the flow debited an account at %s, but the payer is at %s", at, p.Terms.Owner())
	}
	if p.Terms.PayeeTenant == "" || p.foreignJob() != "" {
		return ""
	}
	if at := p.Intent(contract.OpCredit).Tenant; at != p.Terms.PayeeTenant {
		return fmt.Sprintf("the flow credited an account at %s, but the payee is at %s", at, p.Terms.PayeeTenant)
	}
	return ""
}
