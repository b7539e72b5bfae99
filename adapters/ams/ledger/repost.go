package ledger

import (
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract/money"
)

// overdraft, followed by a customer's account, is the institution's own account of what that customer owes after a repair.
const overdraft = opening + "overdraft:"

// Record is something that the books have confirmed, as it was recorded outside them. It is an opening, a funding, a standing or an
// operation of a payment, by the first of Opening, Funding, Standing and Operation that is set.
type Record struct {
	Opening *AccountSpec
	// Funding is the reference of [Ledger.Fund].
	Funding  string
	Standing ams.Standing
	// Attributes, unless nil, are all that the record has beside its account.
	Attributes map[string]string

	Operation ams.Operation
	Reference ams.Reference
	// Target is the hold of a booking or release, or the original of a reversal.
	Target ams.Reference
	// Rejection is nil if the operation was executed.
	Rejection *ams.Rejection

	Account ams.Account
	Amount  money.Amount
	// Debits and Credits are what a transfer or a reversal moves. The debit of a hold is the amount that it reserves.
	Debits, Credits []ams.TransferEntry
	At              time.Time
}

// Key returns the reference that the record has in the books. A standing has none.
func (r Record) Key() ams.Reference {
	switch {
	case r.Opening != nil:
		return openingReference(r.Opening.Account)
	case r.Funding != "":
		return fundingReference(r.Funding)
	}
	return r.Reference
}

// Changes returns what the record adds to the balances of customers. A debit is negative.
func (r Record) Changes() (changes []ams.TransferEntry) {
	switch {
	case r.Rejection != nil, r.Operation == ams.OperationHold:
		return nil
	case r.Funding != "", r.Operation == ams.OperationCredit:
		return []ams.TransferEntry{{Account: r.Account, Amount: r.Amount}}
	case r.Operation == ams.OperationBook:
		return []ams.TransferEntry{{Account: r.Account, Amount: r.Amount.Neg()}}
	}
	for _, debit := range r.Debits {
		changes = append(changes, ams.TransferEntry{Account: debit.Account, Amount: debit.Amount.Neg()})
	}
	return append(changes, r.Credits...)
}

// isMetBy reports whether a rejection leaves the books as the executed operation would: nothing is held, or the original is undone.
func (r Record) isMetBy(code ams.Code) bool {
	nothingHeld := code == ams.CodeHoldReleased || code == ams.CodeHoldNotFound
	return r.Operation == ams.OperationRelease && nothingHeld || r.Operation == ams.OperationReverse && code == ams.CodeAlreadyReversed
}

// Lacks reports whether the books lack a record. The error is an ams.Rejection if they have refused what the record calls executed.
func (l *Ledger) Lacks(ctx context.Context, r Record) (bool, error) {
	if r.Attributes != nil {
		read := l.AccountAttributes(ctx, r.Account)
		stored, _ := read.Value()
		return !maps.Equal(stored, r.Attributes), read.Err()
	}
	if r.Standing != "" {
		a, err := l.readAccount(ctx, r.Account)
		if a == nil {
			return r.Standing != ams.StandingOpen, err
		}
		return a.standing != r.Standing, nil
	}
	if r.Opening != nil { // Its reference may be that of an earlier, rejected opening.
		a, err := l.readAccount(ctx, r.Opening.Account)
		return a == nil, err
	}
	var stored ams.Rejection
	err := l.reads.QueryRowContext(ctx, `SELECT code, reason FROM operations WHERE reference = ?`, r.Key()).Scan(&stored.Code, &stored.Reason)
	if errors.Is(err, sql.ErrNoRows) {
		return true, nil
	}
	if err == nil && stored.Code != "" && r.Rejection == nil && !r.isMetBy(stored.Code) {
		return false, stored
	}
	return false, err
}

type recordKey struct{}

// recordOf returns the record that a call writes again, or nil.
func recordOf(ctx context.Context) *Record {
	r, _ := ctx.Value(recordKey{}).(*Record)
	return r
}

// Repost writes a record to books that were set back, under its own reference and time, also while their witness has stopped them.
// It is idempotent. A block does not stop it, and an account that lacks the funds gets an overdraft; see [Ledger.CollectOverdrafts].
// The error is an ams.Rejection if the books contradict the record.
func (l *Ledger) Repost(ctx context.Context, r Record) error {
	ctx = context.WithValue(withoutAdmission(ctx), recordKey{}, &r)
	switch {
	case r.Opening != nil:
		return l.OpenAccount(ctx, *r.Opening)
	case r.Funding != "":
		return l.Fund(ctx, r.Funding, r.Account, r.Amount)
	case r.Standing != "":
		return l.SetStanding(ctx, r.Account, r.Standing)
	case r.Attributes != nil:
		return l.SetAttributes(ctx, r.Account, r.Attributes)
	}
	outcome := l.execute(ctx, r)
	if no, rejected := outcome.Rejection(); rejected && (r.Rejection != nil || r.isMetBy(no.Code)) {
		return nil
	}
	return outcome.Err()
}

func (l *Ledger) execute(ctx context.Context, r Record) ams.Outcome[ams.Receipt] {
	switch r.Operation {
	case ams.OperationHold:
		return l.Hold(ctx, ams.HoldRequest{Reference: r.Reference, Account: r.Account, Amount: r.Amount})
	case ams.OperationBook:
		return l.Book(ctx, ams.BookRequest{Reference: r.Reference, Hold: r.Target, Amount: r.Amount})
	case ams.OperationRelease:
		return l.Release(ctx, ams.ReleaseRequest{Reference: r.Reference, Hold: r.Target})
	case ams.OperationCredit:
		return l.Credit(ctx, ams.CreditRequest{Reference: r.Reference, Account: r.Account, Amount: r.Amount})
	case ams.OperationReverse:
		return l.Reverse(ctx, ams.ReverseRequest{Reference: r.Reference, Original: r.Target})
	case ams.OperationTransfer:
		return l.Transfer(ctx, ams.TransferRequest{Reference: r.Reference, Debits: r.Debits, Credits: r.Credits})
	}
	return ams.Rejected[ams.Receipt](ams.CodeUnsupported, "the ledger has no operation %q", r.Operation)
}

// force returns a decision that has the recorded outcome. Any other outcome is an error, so that it is not stored.
func (r *Record) force(usual decide) decide {
	return func(b *batch) (effect, *ams.Rejection, error) {
		if r.Rejection != nil {
			return effect{}, r.Rejection, nil
		}
		if err := b.cover(r.Debits); err != nil {
			return effect{}, nil, err
		}
		does, no, err := usual(b)
		if no != nil && !r.isMetBy(no.Code) {
			return effect{}, nil, *no
		}
		return does, no, err
	}
}

// usable is like the function, but a block does not stop a record that is written again.
func (b *batch) usable(id ams.Account, a *account, amount money.Amount) *ams.Rejection {
	if b.reposting && a != nil && a.standing == ams.StandingFrozen {
		a = new(*a)
		a.standing = ams.StandingOpen
	}
	return usable(id, a, amount)
}

// cover lends each account what it lacks for its debits, because no customer's balance may be negative.
func (b *batch) cover(debits []ams.TransferEntry) error {
	needed := map[ams.Account]int64{}
	for _, debit := range debits {
		customer, err := b.customer(debit.Account)
		if err != nil {
			return err
		}
		needed[debit.Account] += debit.Amount.Minor
		if customer == nil || needed[debit.Account] <= customer.available().Minor {
			continue
		}
		debt, err := b.load(overdraft + customer.id)
		if err != nil {
			return err
		}
		if debt == nil {
			debt = b.create(overdraft+customer.id, true, "", customer.currency())
		}
		b.moveOverdraft(customer.id, debt, customer, needed[debit.Account]-customer.available().Minor)
	}
	return nil
}

// moveOverdraft is posted like a funding, so the clearing account still shows only payments.
func (b *batch) moveOverdraft(customer ams.Account, from, to *account, minor int64) {
	amount := money.Amount{Minor: minor, Currency: from.currency()}
	op := operation{
		reference: ams.Reference("overdraft:" + rand.Text()), operation: operationOpen, account: customer, amount: amount, at: b.now,
		body: fmt.Sprintf("%s from account %q to account %q", amount, from.id, to.id),
	}
	b.record(&op)
	b.post(op.seq, effect{amount: amount, from: from, to: to})
}

// Overdrafts lists what customers owe after a repair.
func (l *Ledger) Overdrafts(ctx context.Context) ([]ams.TransferEntry, error) {
	return collect(ctx, l.reads, func(rows *sql.Rows) (owed ams.TransferEntry, err error) {
		var id string
		err = rows.Scan(&id, &owed.Amount.Minor, &owed.Amount.Currency)
		owed.Account = ams.Account(strings.TrimPrefix(id, overdraft))
		return owed, err
	}, `SELECT id, -balance, currency FROM accounts WHERE kind = 'INTERNAL' AND id LIKE ? AND balance < 0 ORDER BY id`, overdraft+"%")
}

// CollectOverdrafts takes back what [Ledger.Repost] has lent, as far as each account has funds, and returns what is still owed.
// The order in which the records were written therefore does not change the result.
func (l *Ledger) CollectOverdrafts(ctx context.Context) ([]ams.TransferEntry, error) {
	debts, err := l.Overdrafts(ctx)
	if err != nil {
		return nil, err
	}
	for _, debt := range debts {
		collect := func(b *batch) (ams.Outcome[struct{}], error) {
			return ams.Done(struct{}{}), b.collectOverdraft(debt.Account)
		}
		if err := submit(withoutAdmission(ctx), l, collect).Err(); err != nil {
			return nil, err
		}
	}
	return l.Overdrafts(ctx)
}

func (b *batch) collectOverdraft(id ams.Account) error {
	customer, customerErr := b.load(id)
	debt, debtErr := b.load(overdraft + id)
	if customer == nil || debt == nil {
		return errors.Join(fmt.Errorf("the overdraft of account %q cannot be read", id), customerErr, debtErr)
	}
	if minor := min(-debt.balance.Minor, customer.available().Minor); minor > 0 {
		b.moveOverdraft(id, customer, debt, minor)
	}
	return nil
}
