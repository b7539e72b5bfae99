package ops

import (
	"cmp"
	"encoding/json"
	"maps"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/payment/public"
	"github.com/payhub/payhub/internal/phee/observer"
	"github.com/payhub/payhub/internal/phee/rowfacts"
	"github.com/payhub/payhub/internal/phee/translate"
)

// The facts of a request, and those of a payment without legs, are the root variables of its flow. The functions of this file handle
// such a row, and pass any other on. A reader gets the payment as package journal translates it.

// hasLegs reports whether stored facts are legFacts.
func hasLegs(facts string) bool { return strings.HasPrefix(facts, legFactsPrefix) }

// opensPayment reports whether the change has the first entry of a payment's journal.
func (c *PaymentChange) opensPayment() bool {
	return c.opensLegs() || len(c.Journal) > 0 && observer.Opens(c.Journal[0])
}

func (c *PaymentChange) opensLegs() bool {
	return len(c.Journal) > 0 && journal.Entry(c.Journal[0]).Opens()
}

// writePayment writes a row and its names. It reports whether the payment has ended, and other instances may still change its state.
func (t *transaction) writePayment(key int64, before *storedPayment, change *PaymentChange, counted counts, sums batchTallies) bool {
	if !hasLegs(before.facts) && !change.opensLegs() {
		return t.writeVariables(key, before, change, counted, sums)
	}
	t.foldPayment(key, before, change, counted, sums)
	return false
}

// writeVariables writes the row of a request, or of a payment without legs.
func (t *transaction) writeVariables(key int64, before *storedPayment, change *PaymentChange, counted counts, sums batchTallies) bool {
	known := map[string]json.RawMessage{}
	if before.facts != "" {
		if err := json.Unmarshal([]byte(before.facts), &known); err != nil {
			t.fail(err)
			return false
		}
	}
	maps.Copy(known, change.Facts)
	for i, p := range rowfacts.NewStates(known, change.Journal, before.startedAt) {
		noteEvent(t, key, change, i, p, public.NewState, "")
	}
	original := noteRequestEvents(t, key, known, change)
	rowfacts.Apply(known, change.Journal)
	text, err := json.Marshal(known)
	if err != nil {
		t.fail(err)
		return false
	}
	kind := kindTransfer
	if !rowfacts.HasStatus(known) { // without a journal, only the variables tell
		kind = kindOf(known)
	}
	if kind == "" {
		return false
	}
	if before.kind != "" && before.kind != kind { // the index on the kind is not changed otherwise
		t.exec("DELETE FROM payments WHERE instance_key = ?", key)
		if before.kind == kindTransfer { // the variables that make it a request came in a later batch of records
			counted[countedAt(before.startedAt, measureStarted)]--
		}
	}
	f, endedAt := readFacts(text), max(before.endedAt, change.EndedAt)
	old := readFacts([]byte(before.facts))
	named := before.nameRows(&old)
	if f.Imported != nil {
		original = *f.Imported
	}
	if (kind == kindRequest || f.Imported != nil) && original.CreatedAt != 0 {
		moveStart(t, key, before, original.CreatedAt)
		endedAt = min(endedAt, cmp.Or(original.CompletedAt, endedAt))
	}
	state, reason, code := statusOf(kind, text, endedAt > 0)
	access := accessOfVariables(string(text))
	t.exec(putPayment, key, kind, f.TransactionID, f.Labels.ClientRef, f.Labels.CorrelationID, f.Tenant, f.PayeeTenant,
		partyText(f.Payer), partyText(f.Payee), f.payerFSP(), f.payeeFSP(), f.Amount.Value, sortedAmount(f.Amount.Value), f.Amount.Currency,
		f.Labels.BatchID, state, reason, code, before.failures+change.Failures, before.startedAt, change.ChangedAt, endedAt, string(text),
		access.createdBy, access.failureSource, state, change.ChangedAt)
	t.addNames(key, named, f.nameRows(before.startedAt))
	if before.kind == kindTransfer {
		counted.tenantVolume(&old, before, -1)
	}
	after := storedPayment{kind: kind, state: state, code: code, facts: string(text), startedAt: before.startedAt, endedAt: endedAt}
	counted.tenantVolume(&f, &after, 1)
	if f.Labels.BatchRow > 0 {
		sums.note(before, kind, &f, state)
	}
	if kind == kindTransfer {
		counted.change(before, &after, f.Amount)
	}
	return endedAt > 0 && f.mayChange(contract.State(state))
}

// change counts the start and the end of a transfer, or its move to another state after its end.
func (c counts) change(before, after *storedPayment, amount contract.Amount) {
	if before.kind != kindTransfer {
		c.add(before.startedAt, measureStarted)
	}
	if before.endedAt == 0 {
		c.ended(before.startedAt, after.endedAt, amount, after.state, 1)
	} else if before.state != after.state {
		c.move(after.endedAt, measureEnded+before.state, measureEnded+after.state)
		c.volume(after.endedAt, amount, before.state, -1)
		c.volume(after.endedAt, amount, after.state, 1)
	}
}

// statusOf gives the state of a payment or request, why, and the code of a rejection.
func statusOf(kind string, known []byte, ended bool) (state, reason, code string) {
	if kind == kindRequest {
		s := contract.RequestStateOf(known)
		return string(s.State), s.Reason, string(s.Code)
	}
	s := rowfacts.Status(known, ended)
	return string(s.State), s.Reason, string(s.Code)
}

// transferID is the transaction id of a row after a change, which may be nil. It is empty unless the row is a transfer's.
func transferID(row *storedPayment, change *PaymentChange) (id string) {
	if row == nil {
		return ""
	}
	if hasLegs(row.facts) {
		return readFacts([]byte(row.facts)).TransactionID
	}
	known := map[string]json.RawMessage{}
	readLenient([]byte(row.facts), &known)
	if change != nil {
		maps.Copy(known, change.Facts)
	}
	if kindOf(known) == kindTransfer || rowfacts.HasStatus(known) {
		readLenient(known[contract.VarTransactionID], &id)
	}
	return id
}

// accessColumns returns the columns of a row with some stored facts.
func (f *facts) accessColumns(stored string) accessColumns {
	if f.Payment == nil {
		return accessOfVariables(stored)
	}
	return accessOf(f.Payment, f.Payment.Status())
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

// earlierUsesOfKey returns the payments that have had the same idempotency key. A recovery finds the id of a payment without legs
// through them.
func earlierUsesOfKey(t *transaction, f facts) []int64 {
	if f.Payment != nil || f.Labels.CorrelationID == "" {
		return nil
	}
	const sameKey = "SELECT instance_key FROM payment_names JOIN payments USING (instance_key) WHERE name = ? AND correlation_id = name"
	return readKeys(t, sameKey, storable(f.Labels.CorrelationID))
}

// addPayment gives a row its payment, and the details that follow from that. known is the text of the facts.
func (f *facts) addPayment(t *Transfer, known []byte) {
	if f.Payment != nil {
		t.Payment, t.Late = f.Payment, lateOf(f.Payment)
		t.Details.addLegs(f.Payment)
		return
	}
	if t.Details.addResults(f, known); t.Request {
		return
	}
	status := t.storedStatus()
	p := translate.FromVariables(known, t.EndedAt > 0, status)
	p.Inferred.Providers, p.Inferred.PaidByOwnTask = f.References, f.OwnPayout
	p.History.AcceptedAt = t.StartedAt
	if status.State.Final() && t.EndedAt > 0 {
		p.History.Final, p.History.ChangedAt = status.State, t.EndedAt
	}
	t.Payment, t.Imported = p, f.Imported != nil
}

// committedPayment returns the payment of a COMMITTED row. known is the text of the facts.
func (f *facts) committedPayment(known string) *payment.Payment {
	if f.Payment != nil {
		return f.Payment
	}
	return translate.FromVariables([]byte(known), true, contract.Status{State: contract.Committed})
}

// addResults shows the results as the flow has recorded them. The translated operations are corrected by the final status instead.
func (d *TransferDetails) addResults(f *facts, known []byte) {
	d.TransferID, d.CreatedBy = contract.RequestStateOf(known).TransactionID, f.Labels.RequestedBy
	d.Payer.setFee(payment.Total(f.Movements.Book.Charge, f.HookFee.Fee))
	// A scheme's flow may debit another amount or currency, which its variables do not record.
	if atTenants := f.Tenant != "" && f.PayeeTenant != ""; atTenants {
		d.Debit = payment.Total(f.Amount, f.Movements.Book.Charge, f.HookFee.Fee)
	}
	for _, m := range []struct {
		operation contract.Operation
		tenant    string
		result    contract.Result
	}{
		{contract.OpHold, f.Tenant, f.Movements.Hold},
		{contract.OpCredit, f.PayeeTenant, f.Movements.Credit},
		{contract.OpBook, f.Tenant, f.Movements.Book},
		{contract.OpRelease, f.Tenant, f.Movements.Release},
	} {
		if m.result.Outcome != "" {
			key := contract.Key(firstOf(f.Incoming, f.TransactionID), m.operation)
			d.Movements = append(d.Movements, Movement{Operation: m.operation, Tenant: m.tenant, Key: key, Result: m.result})
		}
	}
}

// mpesaReceipt is the reference under which an M-PESA flow without legs stores its receipt.
const mpesaReceipt = "mpesaReceiptNumber"

// summarize returns the whole summary of a row. Variables record no cause of a doubt.
func (f *facts) summarize(t *Transfer) *TransferSummary {
	if f.Payment != nil {
		return summaryOf(t)
	}
	s := &TransferSummary{
		Kind: string(kindByVariables(t, f)), PayerName: f.PayerLookup.Name, PayeeName: f.PayeeLookup.Name,
		Receipt: cmp.Or(f.References[mpesaReceipt], f.References[rowfacts.ImportedReceipt]), ReasonCode: t.Details.Code,
	}
	if t.State == string(contract.InDoubt) {
		s.ReasonCode = doubtUnknown
	}
	for _, m := range t.Details.Movements {
		if m.Source == contract.SourceScheme {
			s.Receipt = cmp.Or(s.Receipt, m.Reference)
		}
	}
	return s
}

// kindByVariables is the kind of a request, or of a payment without legs.
func kindByVariables(t *Transfer, f *facts) payment.InstructionKind {
	switch {
	case f.Original != "":
		return payment.KindRefund
	case t.Request:
		return payment.KindRequest
	case f.Tenant == "":
		return payment.KindIncoming
	case f.Labels.Collection, f.Movements.Hold.Source == contract.SourceScheme:
		return payment.KindCollection
	case f.PayeeTenant == "", f.OwnPayout, f.Movements.Credit.Source == contract.SourceScheme:
		return payment.KindPayout
	}
	return payment.KindTransfer
}
