package observer

import (
	"encoding/json"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
)

// Payment is what a journal says so far. It can be stored as JSON between two calls of Apply.
type Payment struct {
	Terms Terms `json:"terms"`
	// Length is the number of entries applied. It is 0 for a payment that was read from variables.
	Length   int32    `json:"length"`
	Intents  []Intent `json:"intents,omitempty"`
	Reported Reported `json:"reported"`
	Refunds  []Refund `json:"refunds,omitempty"`
	ProviderFacts
	// Decision is the last one that an operator made after the flow had ended.
	Decision contract.OperatorDecision `json:"decision,omitzero"`
	// Recorded is the last state that exporters could read: that of the end, or of a later [LateStatus].
	Recorded contract.State `json:"recorded,omitempty"`
	// LateCharge is the account system's charge on a booking after the flow's end.
	LateCharge contract.Amount `json:"lateCharge,omitzero"`
	// External is true once a money job was created whose result is not in the journal.
	External  bool `json:"external,omitempty"`
	Incidents int  `json:"incidents,omitempty"` // open ones
	Ended     bool `json:"ended,omitempty"`
	Cancelled bool `json:"cancelled,omitempty"`
	// Opaque is true if a job was created, or the flow completed, in a model that has no known money task: any task may have moved money.
	Opaque bool `json:"opaque,omitempty"`
	ForeignJobs
	Retention
	// ErrorCode and ErrorMessage are the last error that the flow threw or set.
	ErrorCode    string `json:"errorCode,omitempty"`
	ErrorMessage string `json:"errorMessage,omitempty"`

	// Legs is set if the hub executes the payment's legs. Only Terms and Ended are filled then.
	Legs *payment.Payment `json:"-"`

	unreadable error // of the variables of a payment without a journal
}

// ProviderFacts are what providers have reported beside the results of jobs.
type ProviderFacts struct {
	// References are those of providers, by kind.
	References map[string]string `json:"references,omitempty"`
	// Disputed is true from a provider's report of another amount until an operator accepts the collection during the flow.
	Disputed bool `json:"disputed,omitempty"`
}

// ForeignJobs are the jobs that may have paid the payee at a place that the hub does not know.
type ForeignJobs struct {
	// OwnJob is the type of a job after the first money job that the flow declares as a money task, and the hub does not know. It is
	// cleared when the flow reports the credit as rejected.
	OwnJob string `json:"ownJob,omitempty"`
	// UnknownJob is the type of a job after the first money job that neither the flow declares nor the hub knows.
	UnknownJob string `json:"unknownJob,omitempty"`
	// Undeclared is the first such type at any point of a payment that has [Terms.Declared]. That payment cannot be ABORTED by itself.
	Undeclared string `json:"undeclared,omitempty"`
	// Flagged are the declared money jobs, and Awaited is the type of the one whose result the flow's next message has.
	Flagged []FlaggedJob `json:"flagged,omitempty"`
	Awaited string       `json:"awaited,omitempty"`
	// Uninterpreted is the type of a money job outside the hub's account systems that has no declaration.
	Uninterpreted string `json:"uninterpreted,omitempty"`
}

// Retention is what the journal says about its own expiry.
type Retention struct {
	// Pinned is true while the engine keeps the payment beyond its retention.
	Pinned bool `json:"pinned,omitempty"`
	// Resolved is the final status with which it was unpinned. The payment then outlives the instances that led to this status.
	Resolved contract.Status `json:"resolved,omitzero"`
}

// Intent is an operation that was ordered at an account system, however often it was sent or queried.
type Intent struct {
	Refs        []int32            `json:"refs"` // the entries of its jobs
	Operation   contract.Operation `json:"operation"`
	Tenant      string             `json:"tenant"`
	Key         string             `json:"key"`
	OriginalKey string             `json:"originalKey,omitempty"` // of a reversal
	HoldKey     string             `json:"holdKey,omitempty"`     // of a booking or release
	Account     string             `json:"account,omitempty"`
	Amount      contract.Amount    `json:"amount,omitzero"`
	Result      contract.Result    `json:"result,omitzero"` // empty until the account system has said done or rejected
}

// Reported are the results that the flow has put into its variables.
type Reported struct {
	PayerLookup contract.LookupResult `json:"payerLookup,omitzero"`
	PayeeLookup contract.LookupResult `json:"payeeLookup,omitzero"`
	Quote       contract.QuoteResult  `json:"quote,omitzero"`
	Hold        contract.Result       `json:"hold,omitzero"`
	Credit      contract.Result       `json:"credit,omitzero"`
	Book        contract.Result       `json:"book,omitzero"`
	Release     contract.Result       `json:"release,omitzero"`
	HookFee     contract.HookFee      `json:"hookFee,omitzero"`
	Check       contract.Result       `json:"check,omitzero"`          // of an incoming transfer
	SchemeState string                `json:"transferState,omitempty"` // of an incoming transfer
}

// Of reads a payment from a lookup. An instance without a journal is read from its variables.
func Of(view sdk.InstanceView) *Payment {
	if p := entry.WithLegs(view); p != nil {
		return aroundLegs(p)
	}
	if len(view.Journal) == 0 || !Begins(view.Journal[0]) {
		p := FromVariables(view.Variables, view.Ended)
		if view.Stuck {
			p.Incidents = 1
		}
		return p
	}
	p := &Payment{}
	for _, e := range view.Journal {
		p.Apply(e)
	}
	return p
}

// Opens reports whether an entry is the first one of a payment's journal.
func Opens(e sdk.JournalEntry) bool { return e.Sequence == 1 && e.Name == entryTerms }

// Ends reports whether an entry is the end of the payment's flow.
func Ends(e sdk.JournalEntry) bool { return e.Kind == record.JournalEnd }

// FromVariables reads a payment that has no journal: it was started on data format 1, by CreateProcessInstance, or on Zeebe.
func FromVariables(variables []byte, ended bool) *Payment {
	p := &Payment{Ended: ended}
	if len(variables) == 0 {
		return p
	}
	var v struct {
		Terms
		Reported
		Body struct {
			ID     string          `json:"transferId"`
			Amount contract.Amount `json:"amount"`
		} `json:"body"`
	}
	if json.Unmarshal(variables, &v) != nil { // a custom flow may use the other names for something else
		p.unreadable = json.Unmarshal(variables, &contract.Steps{})
	}
	p.Terms, p.Reported = v.Terms, v.Reported
	p.Terms.Imported = nil // only a journal can say so
	if p.Terms.Incoming = v.TransactionID == "" && v.Body.ID != ""; p.Terms.Incoming {
		p.Terms.TransactionID, p.Terms.Amount, p.Terms.Tenant, p.Terms.PayeeTenant = v.Body.ID, v.Body.Amount, "", v.Tenant
	}
	return p
}

// Apply folds the next entry into the payment.
func (p *Payment) Apply(e sdk.JournalEntry) {
	p.Length = e.Sequence
	switch e.Kind {
	case record.JournalClient:
		p.applyClient(e)
	case record.JournalJob:
		p.applyJob(e)
	case record.JournalTask, record.JournalEarlyTask:
		p.applyTask(e, e.Kind == record.JournalEarlyTask)
	case record.JournalResult:
		p.applyFlaggedResult(e)
		p.applyResult(e)
	case record.JournalSet:
		p.applyVariables(e.Variables)
	case record.JournalError:
		p.ErrorCode, p.ErrorMessage = e.Name, ""
		p.applyVariables(e.Variables)
	case record.JournalIncident:
		p.Incidents++
	case record.JournalResolved:
		p.Incidents--
	case record.JournalEnd:
		p.Ended, p.Cancelled = true, e.Name == record.InstanceTerminated
		p.Opaque = p.Opaque || !p.Cancelled && undeclared(e)
		p.Recorded = p.Status().State
	}
}

// undeclared reports whether an entry comes from a model that has no known money task.
func undeclared(e sdk.JournalEntry) bool {
	var flags struct{ NoJournaledTasks bool }
	decode(e.Variables, &flags)
	return flags.NoJournaledTasks
}

// decode reads what has the expected shape and leaves the other fields empty.
func decode(text []byte, into any) { _ = json.Unmarshal(text, into) }

var operations = map[string]contract.Operation{
	contract.JobHold: contract.OpHold, contract.JobCredit: contract.OpCredit, contract.JobBook: contract.OpBook,
	contract.JobRelease: contract.OpRelease, contract.JobReverse: contract.OpReverse,
}

func (p *Payment) applyJob(e sdk.JournalEntry) {
	if e.Name == "" && undeclared(e) {
		p.Opaque = true
		return
	}
	if entries := p.Terms.entriesOf(e.Name); len(entries) > 0 {
		p.beginFlagged(entries[0])
		return
	}
	var input contract.Request[Intent]
	decode(e.Variables, &input)
	intent := input.Request
	op, ordered := operations[e.Name]
	if ordered {
		intent.Operation = op
	}
	if ordered && op == contract.OpHold && !p.attempted() { // nothing can have moved before the first money job
		p.Reported.Credit, p.Reported.Book, p.Reported.Release = contract.Result{}, contract.Result{}, contract.Result{}
	}
	at := slices.IndexFunc(p.Intents, func(i Intent) bool { return i.Key == intent.Key && i.Operation == intent.Operation })
	switch {
	case at >= 0:
		p.Intents[at].Refs = append(p.Intents[at].Refs, e.Sequence)
	case ordered:
		intent.Refs, intent.Result = []int32{e.Sequence}, contract.Result{}
		p.Intents = append(p.Intents, intent)
	case e.Name != contract.JobStatus:
		if p.attempted() && !knownJob(e.Name) {
			p.OwnJob = e.Name
		}
		if p.Terms.Declared != nil {
			p.Uninterpreted = e.Name
		}
		p.External = true
	}
}

// applyResult keeps what is certain. Done is undone only by a reversal; a rejected booking or release may succeed later.
func (p *Payment) applyResult(e sdk.JournalEntry) {
	var output contract.Answer[contract.Result]
	decode(e.Variables, &output)
	result := output.Result
	at := slices.IndexFunc(p.Intents, func(i Intent) bool { return slices.Contains(i.Refs, e.Ref) })
	if at < 0 || result.Outcome != contract.Done && result.Outcome != contract.Rejected {
		return
	}
	// A credit that repeated an earlier one was sent under that one's key, and has no effect of its own.
	joined := slices.IndexFunc(p.Intents[:at], func(i Intent) bool { return i.Operation == contract.OpCredit && i.Key == result.Reference })
	if joined >= 0 && p.Intents[at].Operation == contract.OpCredit {
		p.Intents[at].Result = contract.Result{Outcome: contract.Rejected, Code: contract.CodeNotAdmitted, Reason: "it repeated another credit"}
		at = joined
	}
	intent := &p.Intents[at]
	if intent.Result.Code != contract.CodeAlreadyReversed && (intent.Result.Outcome != contract.Done || result.Code == contract.CodeAlreadyReversed) {
		intent.Result = result
	}
	for i := range p.Intents {
		if intent.Operation == contract.OpReverse && result.Outcome == contract.Done && p.Intents[i].Key == intent.OriginalKey {
			p.Intents[i].Result = contract.Result{Outcome: contract.Rejected, Code: contract.CodeAlreadyReversed, Reason: "the operation was reversed"}
		}
	}
}

func (p *Payment) applyVariables(text []byte) {
	var set map[string]json.RawMessage
	decode(text, &set)
	if p.Terms.Declared != nil {
		p.applyFlaggedVariables(set)
	}
	r := &p.Reported
	replace(set[contract.VarPayerLookup], &r.PayerLookup)
	replace(set[contract.VarPayeeLookup], &r.PayeeLookup)
	replace(set[contract.VarQuote], &r.Quote)
	replace(set[contract.VarHold], &r.Hold)
	replace(set[contract.VarCredit], &r.Credit)
	if set[contract.VarCredit] != nil && confirms(r.Credit, contract.Rejected) {
		p.OwnJob = ""
	}
	replace(set[contract.VarBook], &r.Book)
	if set[contract.VarBook] != nil && r.Book.Source == contract.SourceOperator {
		p.Disputed = false
	}
	replace(set[contract.VarRelease], &r.Release)
	replace(set[contract.VarHookFee], &r.HookFee)
	replace(set[contract.VarCheck], &r.Check)
	replace(set[contract.VarState], &r.SchemeState)
	replace(set[varErrorMessage], &p.ErrorMessage)
	if replace(set[varErrorCode], &p.ErrorCode); p.ErrorCode == "" { // schemes use numbers
		var number json.Number
		decode(set[varErrorCode], &number)
		p.ErrorCode = string(number)
	}
}

// replace overwrites a value if the variable was set.
func replace[T any](text json.RawMessage, value *T) {
	if text != nil {
		*value = *new(T)
		decode(text, value)
	}
}
