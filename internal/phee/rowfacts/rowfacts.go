// Package rowfacts keeps the facts of a payment without legs, as the operations store has them: a JSON object of the flow's root variables,
// corrected by its journal, and some members that begin with "$". The package is pure.
package rowfacts

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/phee/observer"
)

// The members of a row's facts that come from the payment's journal.
const (
	factJournal    = "$journal"    // the folded journal, while entries can change the status
	factReferences = "$references" // those of providers, which may arrive after the end
	factStatus     = "$status"     // the status by the journal
	factOwnPayout  = "$ownPayout"  // a task of the flow's own has paid the payee
	factCollection = "$collection" // it was ordered as a collection
	factImported   = "$imported"   // the times that it had in Payment Hub EE
)

// ImportedReceipt is the kind of reference that an imported payment has brought along.
const ImportedReceipt = "receipt"

// withoutJournal is the status of a payment with money tasks whose journal has not reached the store.
var withoutJournal = contract.Status{
	State: contract.InDoubt,
	Reason: "the operations store lacks this payment's journal, so it cannot tell the state. If Kafka or a rebuild fills the store, " +
		"add journal to filter.include of that exporter. The payment API has the true state",
}

// readLenient reads what has the expected shape, and leaves the other fields empty.
func readLenient(text []byte, into any) { _ = json.Unmarshal(text, into) }

// Apply folds new entries into a payment's facts.
func Apply(known map[string]json.RawMessage, entries []sdk.JournalEntry) {
	applyJournal(known, entries)
	noteReferences(known, entries)
}

// HasStatus reports whether a journal has given the facts a status.
func HasStatus(known map[string]json.RawMessage) bool { return known[factStatus] != nil }

// applyJournal folds new entries into a payment's facts, and replaces what its variables say with what the journal says. Lists and
// reconciliation then read the results that the status was derived from.
func applyJournal(known map[string]json.RawMessage, entries []sdk.JournalEntry) {
	end := slices.IndexFunc(entries, observer.Ends)
	if end < 0 {
		end = len(entries)
	}
	foldJournal(known, entries[:end])
	folded := known[factJournal] // the end may drop it
	foldJournal(known, entries[end:])
	if folded == nil {
		return
	}
	var p observer.Payment
	readLenient(folded, &p)
	p.Ended = p.Ended || end < len(entries)
	steps := p.Steps()
	for name, result := range map[string]contract.Result{
		contract.VarHold: steps.Hold, contract.VarCredit: steps.Credit, contract.VarBook: steps.Book, contract.VarRelease: steps.Release,
	} {
		if result.Outcome != "" {
			known[name], _ = json.Marshal(result) // strings only
		}
	}
	p.RestoreTerms(known)
	if p.Terms.Imported != nil {
		noteImport(known, p.Terms)
	}
	if d := p.Terms.Declared; d != nil && d.Collection {
		known[factCollection] = json.RawMessage("true")
	}
	delete(known, factOwnPayout)
	if p.PaysByOwnTask() {
		known[factOwnPayout] = json.RawMessage("true")
	}
	var amount contract.Amount
	if readLenient(known[contract.VarAmount], &amount); amount.Value == "" && !p.Terms.Incoming { // a channel's own form
		known[contract.VarAmount], _ = json.Marshal(p.Terms.Amount) // strings only
	}
	// The terms say which way the payment goes. These two variables say so only without a journal.
	if p.Terms.Incoming {
		delete(known, contract.VarTransactionID)
	}
	if !p.Terms.FromQuote {
		delete(known, contract.VarIncomingTransferID)
	}
}

// noteImport gives the facts the latest terms of an imported payment. The hub has none of its results.
func noteImport(known map[string]json.RawMessage, t observer.Terms) {
	i := t.Imported
	for name, value := range map[string]any{
		contract.VarAmount: t.Amount, contract.VarPayer: t.Payer, contract.VarPayee: t.Payee,
		factImported: payment.OriginalTimes{CreatedAt: cmp.Or(i.StartedAt, i.EndedAt), CompletedAt: i.EndedAt},
	} {
		known[name], _ = json.Marshal(value) // strings and numbers only
	}
	if i.Receipt != "" {
		known[factReferences], _ = json.Marshal(map[string]string{ImportedReceipt: i.Receipt})
	}
	for _, result := range []string{contract.VarQuote, contract.VarCredit, contract.VarBook} {
		delete(known, result)
	}
}

// WithResult returns the stored facts of a payment with one result replaced.
func WithResult(facts, name string, result contract.Result) string {
	known := map[string]json.RawMessage{}
	readLenient([]byte(facts), &known)
	known[name], _ = json.Marshal(result) // strings only
	text, _ := json.Marshal(known)        // it was just decoded
	return string(text)
}

// foldJournal applies new entries to the facts. After a gap in the entries, the payment is read from its variables.
func foldJournal(known map[string]json.RawMessage, entries []sdk.JournalEntry) {
	if len(entries) == 0 || known[factJournal] == nil && !observer.Begins(entries[0]) {
		return
	}
	var p observer.Payment
	readLenient(known[factJournal], &p)
	delete(known, factJournal)
	delete(known, factStatus)
	for _, e := range entries {
		if e.Sequence != p.Length+1 {
			return
		}
		p.Apply(e)
	}
	status := p.Status()
	known[factStatus], _ = json.Marshal(status) // strings only
	settled := p.Ended && status.State.Final() && p.Decision.Decision == ""
	collected := p.Reported.Hold.Source == contract.SourceScheme // the provider's callback may still bring another amount
	if mayBeCorrected := p.Terms.Imported != nil; !settled || collected || mayBeCorrected {
		known[factJournal], _ = json.Marshal(&p) // strings and numbers only
	}
}

// noteReferences adds the references among new entries to the facts.
func noteReferences(known map[string]json.RawMessage, entries []sdk.JournalEntry) {
	for _, e := range entries {
		if strings.HasPrefix(e.Name, observer.EntryReference) {
			var p observer.Payment
			readLenient(known[factReferences], &p.References)
			p.Apply(e)
			known[factReferences], _ = json.Marshal(p.References) // strings only
		}
	}
}

// Status is the status of a payment by its own flow, from its facts.
func Status(known []byte, ended bool) contract.Status {
	var f struct {
		Status contract.Status `json:"$status"`
		Steps  bool            `json:"$steps"`
	}
	readLenient(known, &f)
	if f.Status.State == "" && f.Steps {
		return withoutJournal
	}
	if f.Status.State == "" {
		return observer.FromVariables(known, ended).Status()
	}
	if ended { // the END entry may have been lost on its way through Kafka
		return f.Status.Ended()
	}
	return f.Status
}
