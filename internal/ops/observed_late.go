package ops

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"slices"

	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	pheelate "github.com/payhub/payhub/internal/phee/late"
	"github.com/payhub/payhub/internal/phee/observer"
	"github.com/payhub/payhub/internal/phee/rowfacts"
)

// Late is what has changed about a payment after its end.
type Late struct {
	EndedAs   string `json:"endedAs"`   // the state that it ended in
	ChangedAt int64  `json:"changedAt"` // since when it is what it is now, ms since the epoch
	Reason    string `json:"reason"`    // a sentence for a person
	// InboundKey is the message from outside that began it, if one did; InstanceKey the flow that makes the books agree, if there is one.
	InboundKey  string `json:"inboundKey"`
	InstanceKey int64  `json:"processInstanceKey,string,omitempty"`
}

// CompletedAt is when a payment came to the state that it has, ms since the epoch: its end, or when the payer was debited after all. 0 while
// that is to come.
func (t *Transfer) CompletedAt() int64 {
	switch {
	case t.Late == nil || t.State == t.Late.EndedAs:
		return t.EndedAt
	case contract.State(t.State).Final():
		return t.Late.ChangedAt
	}
	return 0
}

// SettlementChange is what is new about a flow that makes the books agree after a late success.
type SettlementChange struct {
	// Variables are those of the root that IsSettlementVariable names, JSON by name.
	Variables map[string]json.RawMessage
	ChangedAt int64
}

// IsSettlement tells whether instances of a process make the books agree after a payment's end: with a late success, or by releasing its hold.
func IsSettlement(process string) bool {
	return process == contract.LateBooking || process == contract.LateCollection || process == contract.LateReversal || process == contract.HoldCheck
}

// IsSettlementVariable reports whether a root variable matters for another instance's payment: that of a settlement, or a decision.
func IsSettlementVariable(process, name string) bool {
	if !IsSettlement(process) {
		return process == flows.PaymentRecord && name == pheelate.VarDecision
	}
	if process == contract.HoldCheck {
		return name == contract.VarPayment || name == contract.VarScheme || name == contract.VarRelease
	}
	return name == contract.VarLate || name == contract.VarDecision || name == contract.VarBook || name == contract.VarCredit || name == contract.VarReversal
}

// tellsLate says whether something in the changes may concern a payment that has ended, of whichever partition.
func (c *Changes) tellsLate() bool {
	if len(c.Settlements) > 0 {
		return true
	}
	for _, change := range c.Inbound {
		if bytes.Contains(change.Status, []byte(`"after"`)) {
			return true
		}
	}
	return false
}

// settlements writes the rows of settlements, and gives their payments.
func (t *transaction) settlements(c *Changes) (payments []int64) {
	for _, key := range slices.Sorted(maps.Keys(c.Settlements)) {
		change := c.Settlements[key]
		known, text, payment := map[string]json.RawMessage{}, "{}", int64(0)
		t.each("SELECT record, payment_key FROM settlements WHERE instance_key = ?", []any{key}, func(r row) error { return r.Scan(&text, &payment) })
		if err := json.Unmarshal([]byte(text), &known); err != nil {
			t.fail(err)
			return nil
		}
		maps.Copy(known, change.Variables)
		if late := known[contract.VarLate]; late != nil {
			var of struct {
				Instance int64 `json:"processInstanceKey"`
			}
			readLenient(late, &of)
			payment = of.Instance
			delete(known, contract.VarLate) // the payment has a row of its own
		}
		if asked := known[contract.VarPayment]; asked != nil {
			var of contract.HoldPaymentResult
			readLenient(asked, &of)
			payment = of.Instance
		}
		record, err := json.Marshal(known)
		if err != nil {
			t.fail(err)
			return nil
		}
		payment = cmp.Or(pheelate.DecisionIn(record).Instance, payment)
		t.exec(`INSERT INTO settlements (instance_key, payment_key, changed_at, record) VALUES (?, ?, ?, ?)
			ON CONFLICT (instance_key) DO UPDATE SET payment_key = excluded.payment_key, changed_at = excluded.changed_at, record = excluded.record`, key, payment, change.ChangedAt, string(record))
		if payment != 0 { // it may follow in the next records; without one it was started by hand
			payments = append(payments, payment)
		}
	}
	return payments
}

// late brings payments that have ended to what came about them afterwards. Their rows, and those of what came, may have been written by
// any partition in any order: whoever comes last finds all of them. told are payments that something was told about now, ended those that
// have ended now.
func (t *transaction) late(told, ended []int64) {
	for _, from := range []string{"inbound", "settlements"} {
		t.keyed("SELECT payment_key FROM "+from+" WHERE payment_key > 0 AND payment_key", ended, func(r row) error {
			var key int64
			err := r.Scan(&key)
			told = append(told, key)
			return err
		})
	}
	if len(told) == 0 {
		return
	}
	t.flush() // what follows reads what was written
	slices.Sort(told)
	for _, key := range slices.Compact(told) {
		keepImages(t, partitionOf(key), []int64{key})
		t.after(key)
	}
}

// mayChange tells whether a payment that has ended in a state may come to another: one that was given up or cancelled may succeed, and one that a scheme
// brought may be taken back.
func (f *facts) mayChange(state contract.State) bool {
	brought := f.Tenant == "" || f.Movements.Hold.Source == contract.SourceScheme
	return state == contract.Aborted || state == contract.InDoubt || state == contract.Committed && brought
}

// after brings one payment that had ended to what it is now.
func (t *transaction) after(key int64) {
	var kind, state, code, facts string
	var startedAt, endedAt, changedAt int64
	const query = "SELECT kind, state, code, facts, started_at, ended_at, changed_at FROM payments WHERE instance_key = ?"
	t.each(query, []any{key}, func(r row) error { return r.Scan(&kind, &state, &code, &facts, &startedAt, &endedAt, &changedAt) })
	if hasLegs(facts) { // only its journal changes it
		return
	}
	given, f := rowfacts.Status([]byte(facts), true), readFacts([]byte(facts))
	if kind != kindTransfer || endedAt == 0 || !f.mayChange(given.State) {
		return
	}
	now, late, newest, charge := t.since(key, given)
	if late.Reason == "" {
		return // it is not here yet
	}
	text, err := json.Marshal(late)
	if err != nil {
		t.fail(err)
		return
	}
	if charge.Value != "" {
		f.Movements.Book.Charge = charge
		facts = rowfacts.WithResult(facts, contract.VarBook, f.Movements.Book)
	}
	t.exec("UPDATE payments SET state = ?, reason = ?, code = ?, changed_at = ?, late = ?, facts = ? WHERE instance_key = ?",
		string(now.State), now.Reason, string(now.Code), max(changedAt, newest), string(text), facts, key)
	access := accessOfVariables(facts)
	t.exec("UPDATE payments SET created_by = ?, failure_source = ?, failure_state = state, named_at = changed_at WHERE instance_key = ?",
		access.createdBy, access.failureSource, key)
	if state == string(now.State) {
		return
	}
	partition, counted, sums := partitionOf(key), counts{}, batchTallies{}
	counted.move(endedAt, measureEnded+state, measureEnded+string(now.State))
	counted.volume(endedAt, f.Amount, state, -1)
	counted.volume(endedAt, f.Amount, string(now.State), 1)
	row := storedPayment{kind: kind, state: state, code: code, facts: facts, startedAt: startedAt, endedAt: endedAt}
	counted.tenantVolume(&f, &row, -1)
	row.state, row.code = string(now.State), string(now.Code)
	counted.tenantVolume(&f, &row, 1)
	sums.add(&f, state, -1)
	sums.add(&f, string(now.State), 1)
	t.count(partition, counted)
	t.batchSums(partition, sums)
}

// since is what a payment is now that ended with a status, and what has changed it; that has no Reason while nothing has. newest is when
// the last of it came, ms since the epoch, and charge what the account system has charged for a late booking.
func (t *transaction) since(key int64, given contract.Status) (now contract.Status, late Late, newest int64, charge contract.Amount) {
	late = Late{EndedAs: string(given.State)}
	released := late
	var message, settlement string
	var decision pheelate.Decision
	decided := late
	t.each("SELECT key, status, changed_at FROM inbound WHERE payment_key > 0 AND payment_key = ?", []any{key}, func(r row) error {
		return r.Scan(&late.InboundKey, &message, &late.ChangedAt)
	})
	newest = late.ChangedAt
	t.each("SELECT instance_key, record, changed_at FROM settlements WHERE payment_key = ?", []any{key}, func(r row) error {
		var instance, at int64
		var record string
		if err := r.Scan(&instance, &record, &at); err != nil {
			return err
		}
		var known map[string]json.RawMessage
		if readLenient([]byte(record), &known); known[pheelate.VarDecision] != nil {
			decision, decided.ChangedAt = pheelate.DecisionIn([]byte(record)), at
		} else if known[contract.VarPayment] == nil { // it is no check of a hold
			settlement, late.InstanceKey, late.ChangedAt = record, instance, at
		} else if after, changed := contract.AfterRelease(given, []byte(record)); changed {
			given, released.Reason, released.InstanceKey, released.ChangedAt = after, after.Reason, instance, at
		}
		return nil
	})
	if after := decision.Apply(given); after.State != given.State {
		given, released = after, decided
		released.Reason = "an operator has decided that it is " + string(after.State)
	}
	if message == "" && settlement == "" {
		return given, released, released.ChangedAt, charge
	}
	if message != "" { // else the scheme was asked
		message = `{"inbound":` + message + `}`
	}
	now, late.Reason = contract.AfterLate(given, []byte(message), []byte(settlement))
	return now, late, max(newest, late.ChangedAt, released.ChangedAt), observer.LateCharge([]byte(settlement))
}
