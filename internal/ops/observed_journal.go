package ops

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/observer"
)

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

// withFact returns the stored facts of a payment with one result replaced.
func withFact(facts, name string, result contract.Result) string {
	known := map[string]json.RawMessage{}
	readLenient([]byte(facts), &known)
	known[name], _ = json.Marshal(result) // strings only
	text, _ := json.Marshal(known)        // it was just decoded
	return string(text)
}

// foldJournal applies new entries to the facts. After a gap in the entries, the payment is read from its variables.
func foldJournal(known map[string]json.RawMessage, entries []sdk.JournalEntry) {
	if len(entries) == 0 || known[factJournal] == nil && !observer.Opens(entries[0]) {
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
	if !settled || collected {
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

// ownStatus is the status of a payment by its own flow, from its facts.
func ownStatus(known []byte, ended bool) contract.Status {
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

// opensWithoutLegs reports whether the change has the first entry of a payment without legs.
func (c *PaymentChange) opensWithoutLegs() bool {
	return len(c.Journal) > 0 && observer.Opens(c.Journal[0])
}

// accessOfVariables returns the columns of a request, or of a payment without legs. Their facts have no metadata of a caller.
func accessOfVariables(known string) (c accessColumns) {
	type folded struct {
		Terms struct {
			CreatedBy string `json:"createdBy"`
		} `json:"terms"`
	}
	var f struct {
		Payment     folded `json:"$journal"`
		Request     folded `json:"$openRequest"`
		RequestedBy string `json:"$requestedBy"`
	}
	readLenient([]byte(known), &f)
	c.createdBy = firstOf(f.RequestedBy, f.Request.Terms.CreatedBy, f.Payment.Terms.CreatedBy)
	switch {
	case strings.Contains(known, `"source":"`+contract.SourceHook+`"`):
		c.failureSource = failedByHook
	case strings.Contains(known, `"step":"`+contract.VarPayeeLookup+`"`), strings.Contains(known, `"step":"`+contract.VarCredit+`"`):
		c.failureSource = failedAtPayee
	}
	return c
}
