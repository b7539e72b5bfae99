package ledger

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract/money"
)

// Operations that only the books know.
const (
	operationOpen  ams.Operation = "open"  // an account with its opening balance
	operationFence ams.Operation = "fence" // a reference that is refused before it came
)

// operation is a row of operations: a reference, what was asked under it and what was answered.
type operation struct {
	seq       int64
	reference ams.Reference
	operation ams.Operation
	// body is the request in one canonical text, without the reference: what makes a repeat a conflict when it differs.
	body   string
	code   ams.Code
	reason string
	// account and amount are those of the receipt.
	account ams.Account
	amount  money.Amount
	target  ams.Reference
	at      time.Time
	// reads is what the decision may read, if that is known beforehand. It is not stored.
	reads *readSet
}

// effect is what a decision does beside its own row: a movement from one account to another, when there is one.
type effect struct {
	account  ams.Account
	amount   money.Amount
	from, to *account
}

// decide looks at the books and says what an operation does, or why it is refused. It changes the books only when it does not
// refuse.
type decide func(*batch) (effect, *ams.Rejection, error)

// once carries an operation out under its reference: the first time it is decided and recorded, after that the first answer is
// given again.
func (l *Ledger) once(ctx context.Context, op operation, decide decide) ams.Outcome[ams.Receipt] {
	if err := op.reference.Check(); err != nil {
		return ams.Rejected[ams.Receipt](ams.CodeInvalidRequest, "%s: %s", op.operation, err)
	}
	if op.target == op.reference {
		return ams.Rejected[ams.Receipt](ams.CodeInvalidRequest, "%s: reference and target are both %s", op.operation, op.reference)
	}
	if record := recordOf(ctx); record != nil {
		op.reads, decide = nil, record.force(decide)
	}
	return enqueue(ctx, l, false, op.reads, func(b *batch) (ams.Outcome[ams.Receipt], error) {
		var none ams.Outcome[ams.Receipt]
		opensAccount := op.operation == operationOpen && strings.HasPrefix(string(op.reference), string(openingReference("")))
		op := op // a second run must not inherit the verdict of the first
		known, err := b.find(op.reference)
		if err != nil {
			return none, err
		}
		if known != nil && opensAccount && known.code != "" { // Earlier releases recorded a rejected opening.
			op.reference = "re" + op.reference
			if known, err = b.find(op.reference); err != nil {
				return none, err
			}
		}
		if known != nil {
			b.found = true
			return known.replay(op), nil
		}
		does, rejection, err := decide(b)
		if err != nil {
			return none, err
		}
		if rejection != nil && opensAccount { // Its reference is the account's name, which must stay free.
			return refused(*rejection), nil
		}
		if rejection != nil {
			op.code, op.reason = rejection.Code, rejection.Reason
		} else {
			op.account, op.amount = does.account, does.amount
		}
		op.at = b.now
		b.record(&op)
		if rejection != nil {
			return refused(*rejection), nil
		}
		b.post(op.seq, does)
		return ams.Done(op.receipt()), nil
	})
}

func refused(r ams.Rejection) ams.Outcome[ams.Receipt] {
	return ams.Rejected[ams.Receipt](r.Code, "%s", r.Reason)
}

// replay is the answer to a reference that is known: the first answer, or a conflict.
func (o *operation) replay(again operation) ams.Outcome[ams.Receipt] {
	switch {
	case o.operation == operationFence && o.fences(again.operation):
		return refused(ams.Rejection{Code: o.code, Reason: o.reason})
	case o.operation != again.operation || o.body != again.body:
		return ams.Rejected[ams.Receipt](ams.CodeReferenceConflict, "reference %s belongs to %s %s, it cannot be used for %s %s",
			o.reference, o.operation, o.body, again.operation, again.body)
	case o.code != "":
		return refused(ams.Rejection{Code: o.code, Reason: o.reason})
	default:
		return ams.Done(o.receipt())
	}
}

// fences says whether a fence was set against this kind of operation.
func (o *operation) fences(late ams.Operation) bool {
	if o.code == ams.CodeHoldReleased {
		return late == ams.OperationHold
	}
	return late == ams.OperationBook || late == ams.OperationCredit
}

func (o *operation) receipt() ams.Receipt {
	return ams.Receipt{Reference: o.reference, Operation: o.operation, Account: o.account, Amount: o.amount, At: o.at}
}

// find reads an operation, nil when the reference is new.
func (b *batch) find(reference ams.Reference) (*operation, error) {
	if b.changes.concern(reference) { // a read does not see them
		return nil, errConflict
	}
	row, err := b.readOperation(reference)
	if err != nil {
		return nil, fmt.Errorf("read operation %s: %w", reference, err)
	}
	if row == nil {
		return nil, nil
	}
	return &operation{
		seq: row.Seq, reference: reference, operation: row.Operation, body: row.Body, code: row.Code, reason: row.Reason,
		account: row.Account, amount: money.Amount{Minor: row.Amount, Currency: row.Currency}, target: row.Target, at: fromMillis(row.At),
	}, nil
}

func (b *batch) readOperation(reference ams.Reference) (*operationRow, error) {
	if b.prefetched != nil {
		return declared(b.prefetched.Operations, reference)
	}
	var o operationRow
	err := b.operation.QueryRowContext(b.ctx, reference).
		Scan(&o.Seq, &o.Operation, &o.Body, &o.Code, &o.Reason, &o.Account, &o.Amount, &o.Currency, &o.Target, &o.At)
	if errors.Is(err, sql.ErrNoRows) {
		return nil, nil
	}
	return &o, err
}

// record adds an operation's row and gives it its number within the batch.
func (b *batch) record(o *operation) {
	b.seq++
	o.seq = b.seq
	b.changes.Operations = append(b.changes.Operations, operationRow{
		Seq: o.seq, Reference: o.reference, Operation: o.operation, Body: o.body, Code: o.code, Reason: o.reason,
		Account: o.account, Amount: o.amount.Minor, Currency: o.amount.Currency, Target: o.target, At: o.at.UnixMilli(),
	})
}

// fence has a reference refused that has not come yet. by is the operation that sets the fence.
func (b *batch) fence(reference ams.Reference, code ams.Code, by operation) {
	b.record(&operation{
		reference: reference, operation: operationFence, code: code, target: by.reference, at: b.now,
		reason: fmt.Sprintf("%s %s came before %s", by.operation, by.reference, reference),
	})
}

// movable prepares a movement between two accounts of one currency. It refuses what does not fit the books' numbers.
func movable(from, to *account, amount money.Amount) (effect, *ams.Rejection) {
	_, less := from.balance.Sub(amount)
	_, more := to.balance.Add(amount)
	if err := errors.Join(less, more); err != nil {
		return effect{}, &ams.Rejection{Code: ams.CodeLimitExceeded, Reason: err.Error()}
	}
	return effect{amount: amount, from: from, to: to}, nil
}

// post writes the journal of a movement: two entries that sum to zero.
func (b *batch) post(seq int64, does effect) {
	if does.from == nil || does.amount.Minor == 0 {
		return
	}
	for _, entry := range []struct {
		of     *account
		amount int64
	}{{does.from, -does.amount.Minor}, {does.to, does.amount.Minor}} {
		entry.of.balance.Minor += entry.amount
		b.touch(entry.of)
		b.changes.Entries = append(b.changes.Entries, entryRow{entry.of.id, seq, entry.amount, entry.of.balance.Minor})
	}
}

// usable is why a new movement of amount cannot touch an account, nil when it can.
func usable(id ams.Account, a *account, amount money.Amount) *ams.Rejection {
	switch {
	case a == nil:
		return rejection(ams.CodeAccountNotFound, "there is no account %q", id)
	case a.standing == ams.StandingClosed:
		return rejection(ams.CodeAccountClosed, "account %q is closed", id)
	case a.standing == ams.StandingFrozen:
		return rejection(ams.CodeAccountFrozen, "account %q is frozen", id)
	case a.currency() != amount.Currency:
		return rejection(ams.CodeCurrencyMismatch, "account %q is in %s, not %s", id, a.currency(), amount.Currency)
	default:
		return nil
	}
}

// affordable is why an account cannot spend an amount, nil when it can.
func affordable(a *account, amount money.Amount) *ams.Rejection {
	if available := a.available(); available.Minor < amount.Minor {
		return rejection(ams.CodeInsufficientFunds, "account %q has %s available, %s is needed", a.id, available, amount)
	}
	return nil
}

// positive is why an amount cannot be asked for, nil when it can.
func positive(op ams.Operation, amount money.Amount) *ams.Rejection {
	if !amount.IsPositive() {
		return rejection(ams.CodeInvalidRequest, "%s: the amount %s is not a positive amount of a currency", op, amount)
	}
	return nil
}

func rejection(code ams.Code, reason string, args ...any) *ams.Rejection {
	return &ams.Rejection{Code: code, Reason: fmt.Sprintf(reason, args...)}
}

func fromMillis(ms int64) time.Time { return time.UnixMilli(ms).UTC() }
