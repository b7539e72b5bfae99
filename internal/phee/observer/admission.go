package observer

import (
	"fmt"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
)

// Carried is the journal that a job of a flow without legs carries.
type Carried struct {
	Owner   int64           `json:"owner"`
	Entries []payment.Entry `json:"entries"`
}

// Admission says what a released money job may do. The verdict on a credit or a reversal depends only on the entries before its
// intent, so every delivery reaches the same one, and of two racing intents the later one sees the earlier.
type Admission struct {
	// Payment is the fold of the whole journal.
	Payment *Payment
	// Refusal is why the operation must not be sent; empty if it is admitted.
	Refusal string
	// Joins is the key of an earlier credit that this one repeats under a new key. It is sent under that key.
	Joins string
	// Standing are the credits that must be ruled out before a release.
	Standing []Intent
}

type verdict struct{ refusal, joins string }

// admitter folds a journal, and judges each intent by what came before it.
type admitter struct {
	*Payment
	verdicts map[string]verdict // by key
}

// Admit judges the operation with a key. ok is false if the journal is not a payment's.
func Admit(journal Carried, op contract.Operation, key string) (admission Admission, ok bool) {
	a := admitter{&Payment{}, map[string]verdict{}}
	for _, carried := range journal.Entries {
		e := sdk.JournalEntry{
			Sequence: carried.Sequence, At: time.UnixMilli(carried.At), Kind: carried.Kind,
			Name: carried.Name, Ref: carried.Ref, Variables: carried.Variables,
		}
		if e.Sequence == 1 && !Opens(e) {
			return admission, false
		}
		if e.Kind == record.JournalJob {
			a.judge(e)
		}
		a.Apply(e)
	}
	admission = Admission{Payment: a.Payment}
	switch op {
	case contract.OpCredit, contract.OpReverse:
		admission.Refusal, admission.Joins = a.verdicts[key].refusal, a.verdicts[key].joins
	case contract.OpBook:
		admission.Refusal = a.againstBooking()
	case contract.OpRelease:
		admission.Standing = a.credits()
	}
	return admission, a.Length > 0
}

func (a admitter) judge(e sdk.JournalEntry) {
	op := operations[e.Name]
	if op != contract.OpCredit && op != contract.OpReverse {
		return
	}
	var input contract.Request[Intent]
	decode(e.Variables, &input)
	intent := input.Request
	if _, judged := a.verdicts[intent.Key]; judged {
		return
	}
	if op == contract.OpCredit {
		a.verdicts[intent.Key] = a.judgeCredit(intent)
	} else {
		a.verdicts[intent.Key] = verdict{refusal: a.againstReversal(intent)}
	}
}

// credits lists the admitted credits that are done or may be.
func (a admitter) credits() []Intent {
	var standing []Intent
	for _, i := range a.Intents {
		if i.Operation == contract.OpCredit && a.verdicts[i.Key] == (verdict{}) && i.Result.Outcome != contract.Rejected {
			standing = append(standing, i)
		}
	}
	return standing
}

func (a admitter) judgeCredit(credit Intent) verdict {
	amount, err := money.Parse(credit.Amount.Value, credit.Amount.Currency)
	if err != nil {
		return verdict{} // the handler rejects it
	}
	left, limited := a.cover(credit)
	if !limited {
		return verdict{}
	}
	standing := a.credits()
	for _, earlier := range standing {
		left -= minorIn(earlier.Amount, credit.Amount.Currency)
	}
	if amount.Minor <= left {
		return verdict{}
	}
	for _, earlier := range standing {
		if earlier.Tenant == credit.Tenant && earlier.Account == credit.Account && !differ(earlier.Amount, credit.Amount) {
			return verdict{joins: earlier.Key}
		}
	}
	return verdict{refusal: fmt.Sprintf("a credit of %s is not covered by what the payer has paid or has on hold", amount)}
}

// cover is what all credits in a currency may add up to, in minor units. limited is false where the journal does not show the payer's side.
func (a admitter) cover(credit Intent) (minor int64, limited bool) {
	currency, steps := credit.Amount.Currency, a.Steps()
	own, holds := a.Intent(contract.OpHold), 0
	for i := range a.Intents {
		hold := &a.Intents[i]
		if hold.Operation != contract.OpHold {
			continue
		}
		holds++
		if hold.Result.Outcome == contract.Done || hold == own && steps.Hold.Outcome == contract.Done {
			minor += a.secured(hold, currency)
		}
	}
	if holds == 0 { // a deposit, a collection or an incoming transfer: the payer pays elsewhere
		return minorIn(a.Terms.Amount, currency), !a.Terms.quoted() && !a.Terms.Incoming && !a.Terms.FromQuote && !a.External
	}
	if currency != a.Terms.Amount.Currency && minor == 0 { // the flow exchanges the currency at a rate of its own
		return 0, steps.Hold.Outcome != contract.Done
	}
	paidOut := steps.Credit.Outcome == contract.Done && steps.Credit.Source == contract.SourceScheme
	if paidOut && !a.Terms.quoted() {
		minor -= minorIn(a.Terms.Amount, currency)
	}
	return minor, true
}

// secured is what a confirmed hold covers: no more than its booking, and nothing once its release was ordered.
func (a admitter) secured(hold *Intent, currency string) int64 {
	minor, released := minorIn(hold.Amount, currency), false
	for _, i := range a.Intents {
		if i.HoldKey != hold.Key {
			continue
		}
		if i.Operation == contract.OpBook && i.Result.Outcome == contract.Done {
			return minorIn(i.Amount, currency)
		}
		if i.Operation == contract.OpBook && i.Result.Outcome == "" {
			minor = min(minor, minorIn(i.Amount, currency))
		}
		released = released || i.Operation == contract.OpRelease || i.Result.Code == contract.CodeAlreadyReversed
	}
	if released {
		return 0
	}
	return minor
}

// minorIn is an amount in minor units, and 0 if it is invalid or in another currency.
func minorIn(a contract.Amount, currency string) int64 {
	amount, _ := money.Parse(a.Value, a.Currency)
	if a.Currency != currency {
		return 0
	}
	return amount.Minor
}

// againstBooking rejects the booking of a payment whose credits have all failed. A flow may book before it credits.
func (a admitter) againstBooking() string {
	tried := false
	for _, i := range a.Intents {
		tried = tried || i.Operation == contract.OpCredit
	}
	if tried && len(a.credits()) == 0 && !a.External && a.foreignJob() == "" {
		return "the payee's credit was rejected, so the payer is not debited"
	}
	return ""
}

// againstReversal keeps a payment that is COMMITTED final, and keeps credits covered. A scheme may take back an incoming transfer.
func (a admitter) againstReversal(reversal Intent) string {
	if a.Terms.Incoming || a.Terms.FromQuote {
		return ""
	}
	if a.Status().State == contract.Committed {
		return "the payment is COMMITTED: refund it instead"
	}
	for _, i := range a.Intents {
		if i.Operation == contract.OpBook && i.Key == reversal.OriginalKey && len(a.credits()) > 0 {
			return "a credit of the payment stands: reverse that first"
		}
	}
	return ""
}

// Matches reports whether an intent has this account and amount.
func (i Intent) Matches(account string, amount money.Amount) bool {
	return i.Account == account && minorIn(i.Amount, string(amount.Currency)) == amount.Minor
}
