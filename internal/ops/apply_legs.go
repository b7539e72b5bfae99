package ops

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/payment/public"
)

// legFacts are the facts of a payment with legs. Its variables contribute only labels.
type legFacts struct {
	Payment *payment.Payment `json:"$payment"` // It must be first, for legFactsPrefix.
	labels
}

const legFactsPrefix = `{"$payment":`

// foldPayment folds the new entries of a journal, and writes the payment's row from the result.
func (t *transaction) foldPayment(key int64, before *storedPayment, change *PaymentChange, counted counts, sums batchTallies) {
	if change.ChangedAt == 0 {
		return
	}
	f := readFacts([]byte(before.facts))
	named := before.nameRows(&f)
	if before.kind == kindTransfer {
		sums.add(&f, before.state, -1)
		counted.tenantVolume(&f, before, -1)
		counted.ended(before.startedAt, before.endedAt, f.Amount, before.state, -1)
	} else {
		counted.add(before.startedAt, measureStarted)
	}
	if before.kind == kindRequest { // its first variables came alone, and looked like a request's
		t.exec("DELETE FROM payments WHERE instance_key = ?", key)
	}

	p := f.Payment
	moneyBefore := moneyColumnsOf(p)
	var changes public.Tracker
	if p == nil {
		p = &payment.Payment{}
	} else {
		changes.Observe(p)
	}
	if len(change.Facts) > 0 {
		variables, _ := json.Marshal(change.Facts) // they are JSON
		readLenient(variables, &f.Labels)
	}
	for i, e := range change.Journal {
		foldEntry(p, e)
		p.Terms.CallbackToken = "" // a secret that no reader of the store needs
		t.noteSettlement(key, e)
		noteEvent(t, key, change, i, p, changes.Observe(p), f.Labels.TraceParent)
	}
	text, err := json.Marshal(legFacts{p, f.Labels})
	if err != nil {
		t.fail(err)
		return
	}

	f = factsOf(p, f.Labels)
	t.owners[key] = ownerMark + cmp.Or(f.Tenant, f.PayeeTenant) // They are in the terms, which never change.
	status, endedAt := p.Status(), int64(0)
	if status.State.Final() {
		endedAt = p.History.CompletedAt()
	}
	keepOriginalStart(t, key, before, p.History.Original, counted)
	state, stored, access := string(status.State), string(text), accessOf(p, status)
	if t.store.server {
		stored, t.packers[key] = packFacts(p, text), packerOf(p)
	}
	t.execRow(putPayment, 1, key, kindTransfer, f.TransactionID, f.Labels.ClientRef, f.Labels.CorrelationID, f.Tenant, f.PayeeTenant,
		partyText(f.Payer), partyText(f.Payee), f.payerFSP(), f.payeeFSP(), f.Amount.Value, sortedAmount(f.Amount.Value), f.Amount.Currency,
		f.Labels.BatchID, state, status.Reason, string(status.Code), before.failures+change.Failures,
		before.startedAt, change.ChangedAt, endedAt, stored, access.createdBy, access.failureSource, state, change.ChangedAt)
	noteSchedule(t, key, f.Payment)
	t.replaceNames(key, named, f.nameRows(before.startedAt))
	if columns := moneyColumnsOf(p); columns != (moneyColumns{}) || columns != moneyBefore {
		t.exec("UPDATE payments SET "+setMoneyColumns, columns.values(key)...)
	}
	sums.add(&f, state, 1)
	after := storedPayment{kind: kindTransfer, state: state, code: string(status.Code), facts: stored}
	after.startedAt, after.endedAt = before.startedAt, endedAt
	counted.tenantVolume(&f, &after, 1)
	counted.ended(before.startedAt, endedAt, f.Amount, state, 1)
}

// keepOriginalStart moves a recreated payment, or the transfer of a request, back to the day on which it was first accepted.
func keepOriginalStart(t *transaction, key int64, row *storedPayment, original payment.OriginalTimes, counted counts) {
	if original.CreatedAt == 0 || original.CreatedAt == row.startedAt {
		return
	}
	counted[countedAt(row.startedAt, measureStarted)]--
	counted.add(original.CreatedAt, measureStarted)
	moveStart(t, key, row, original.CreatedAt)
}

// moveStart also updates a row that exists already, because putPayment leaves its start as it is.
func moveStart(t *transaction, key int64, row *storedPayment, startedAt int64) {
	row.startedAt = startedAt
	t.exec("UPDATE payments SET started_at = ? WHERE instance_key = ?", startedAt, key)
}

// foldEntry applies an entry. A gap puts the row in doubt, because the entries that follow it cannot be interpreted.
func foldEntry(p *payment.Payment, e sdk.JournalEntry) {
	if next := p.History.Length + 1; e.Sequence != next && p.Unreadable == "" {
		p.Unreadable = fmt.Sprintf("the operations store got entry %d in place of entry %d; rebuild it with payhub operations rebuild",
			e.Sequence, next)
	}
	p.Apply(journal.Entry(e))
}

// ended counts a payment that became final, or with the sign -1 takes it out again. endedAt is 0 for one that is not final.
func (c counts) ended(startedAt, endedAt int64, amount contract.Amount, state string, sign int64) {
	if endedAt == 0 {
		return
	}
	c[countedAt(endedAt, measureEnded+state)] += sign
	c[countedAt(endedAt, latencyMeasure(endedAt-startedAt))] += sign
	c.volume(endedAt, amount, state, sign)
}

// replaceNames changes what a payment can be found by.
func (t *transaction) replaceNames(key int64, old, rows nameRows) {
	for _, name := range old.all {
		if !slices.Contains(rows.all, name) {
			t.exec("DELETE FROM payment_names WHERE name = ? AND instance_key = ?", indexable(name, 1), key)
		}
	}
	t.addNames(key, old, rows)
}

// noteSettlement remembers the payment of a settlement instance that an entry announces. The instance's own records follow.
func (t *transaction) noteSettlement(key int64, e sdk.JournalEntry) {
	if e.Kind != record.JournalSettling {
		return
	}
	if instance, err := strconv.ParseInt(e.Name, 10, 64); err == nil {
		t.exec("INSERT INTO settlements (instance_key, payment_key, changed_at, record) VALUES (?, ?, ?, '{}') ON CONFLICT DO NOTHING",
			instance, key, e.At.UnixMilli())
	}
}

// adoptSettlements makes each new settlement instance a child of its payment, although the engine runs it as a root. Its incidents and
// its tenant then follow the rules for called instances.
func (t *transaction) adoptSettlements(c *Changes) {
	for key, change := range c.Instances {
		if change.New != nil && change.New.ProcessID == contract.PaymentSettlement && change.New.ParentKey == 0 {
			t.exec("UPDATE instances SET parent_key = coalesce((SELECT payment_key FROM settlements WHERE instance_key = ?), 0) WHERE key = ?",
				key, key)
		}
	}
}
