package entry

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// entrySubject is the name of the first entry of an instance that has a [Subject].
const entrySubject = "subject"

// apiCommitted is the namespace of the idempotency keys of committed hooks.
const apiCommitted = "hook.committed"

// Subject names what a separate instance runs for. Only the hub can open a journal, so it is the proof of a job's tenant and side.
type Subject struct {
	Tenant  string `json:"tenant"`
	Process string `json:"process"`
	// Hook and Side are those of the binding.
	Hook string `json:"hook,omitempty"`
	Side string `json:"side,omitempty"`
	// Payment is nil for the hook of a quote. AcceptedAt distinguishes it from a later payment that has used its key again.
	Payment    *payment.Parent `json:"payment,omitempty"`
	AcceptedAt int64           `json:"acceptedAt,omitempty"`
	// Currency is that of a tally's sums.
	Currency string `json:"currency,omitempty"`
	// Agreement is nil for a hook.
	Agreement *Agreement `json:"agreement,omitempty"`
}

// SubjectOfHook returns the subject of a payment's hook.
func SubjectOfHook(p *payment.Payment, call contract.HookCall) Subject {
	s := SubjectOfQuote(call, payment.Principal(p).Currency)
	s.Payment, s.AcceptedAt = payment.AsParent(p), p.History.AcceptedAt
	return s
}

// SubjectOfQuote returns the subject of a hook that prices a payment which does not exist yet.
func SubjectOfQuote(call contract.HookCall, currency string) Subject {
	return Subject{Tenant: call.Tenant, Process: call.Process, Hook: call.Hook, Side: call.Role, Currency: currency}
}

// Scope returns the tenant and the side for which the instance's tasks act.
func (s Subject) Scope() payment.Scope { return payment.Scope{Tenant: s.Tenant, Side: s.Side} }

// Open returns the journal that the instance starts with. It needs data format 9.
func (s Subject) Open() *sdk.Journal {
	// A name keeps users and operators from setting a variable, and a fact also workers and messages.
	tally := []string{"payment", "role", contract.VarTally, record.Fact(contract.VarTally, contract.JobPaymentTally)}
	starts := []string{
		contract.VarRequest, contract.VarBalance, record.Fact(contract.VarBalance, contract.JobPaymentBalance),
		contract.VarStartedPayment, record.Fact(contract.VarStartedPayment, contract.JobPaymentStart),
	}
	rules := &enginepb.JournalRules{}
	switch { // A notification decides nothing.
	case s.Agreement != nil:
		rules.Protected = append(starts, payment.StrictRules()...)
		rules.Constant = []string{contract.VarHolder, contract.VarCounterparty, contract.VarAgreement}
	case s.Hook == contract.HookCommitted:
		rules.Protected = append(tally, starts...)
	case s.Hook == contract.HookScreening, s.Hook == contract.HookFees:
		rules.Protected = tally
	}
	return &sdk.Journal{Name: entrySubject, Variables: s, Rules: rules}
}

// SubjectIn returns the subject that the entries of a journal begin with, and reports whether they do.
func SubjectIn(entries []sdk.JournalEntry) (s Subject, found bool) {
	if len(entries) == 0 {
		return s, false
	}
	first := entries[0]
	opens := first.Sequence == 1 && first.Kind == record.JournalClient && first.Name == entrySubject
	return s, opens && json.Unmarshal(first.Variables, &s) == nil
}

// SubjectOfJob returns the subject of a job's root instance. It finds none for a job of a called process, or of an instance that was
// migrated to another process.
func SubjectOfJob(job sdk.JobInfo, root sdk.InstanceView) (Subject, bool) {
	s, found := SubjectIn(root.Journal)
	return s, found && root.Key == job.ProcessInstanceKey && s.Process == job.ProcessID
}

// KeyOf returns the idempotency key that the terms of a payment with legs have recorded.
func KeyOf(terms payment.Terms) sdk.OnceKey {
	return sdk.OnceKey{Tenant: cmp.Or(terms.Key.Tenant, terms.Owner()), API: terms.Key.API, Key: cmp.Or(terms.Key.ID, terms.TransactionID)}
}

// KeyOfParent returns the idempotency key of a payment that another one, or a subject, names.
func KeyOfParent(parent *payment.Parent) sdk.OnceKey {
	return KeyOf(payment.Terms{TransactionID: parent.ID, Tenant: parent.Owner, Key: parent.Key})
}

// KeyOfCommittedHook returns the idempotency key of the instance of one of a payment's committed hooks.
func KeyOfCommittedHook(p *payment.Payment, call contract.HookCall) sdk.OnceKey {
	process := sha256.Sum256([]byte(call.Process)) // Its id may be longer than a key.
	key := fmt.Sprintf("%s:%d:%s:%.8x", p.Terms.TransactionID, p.History.AcceptedAt, call.Role, process[:])
	return sdk.OnceKey{Tenant: call.Tenant, API: apiCommitted, Key: key}
}
