package payroll

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/ops"
)

// Marks are what a review has found in one row.
type Marks struct {
	// SamePayeeAs is the number of another row with the same payee.
	SamePayeeAs int `json:"samePayeeAs,omitempty"`
	// PaidBefore is the other amount that a recent batch has paid the payee for the same payer, or is paying.
	PaidBefore batch.EarlierRow `json:"paidBefore,omitzero"`
	// ChangedFrom is the payee that a retried row had in its file.
	ChangedFrom Payee `json:"changedFrom,omitzero"`
	// CorrectedTo is the payee that a retry of the last payroll has put in the place of this one.
	CorrectedTo Payee `json:"correctedTo,omitzero"`
	// Rejection says which rule of its first rail the row breaks.
	Rejection string `json:"rejection,omitempty"`
	// RulesUnchecked is true if those rules could not be applied.
	RulesUnchecked bool `json:"rulesUnchecked,omitempty"`
	// NewPayee is true if the payer's last payroll lacks the payee. LastAmount is what the payee had there, if that differs.
	NewPayee   bool         `json:"newPayee,omitempty"`
	LastAmount money.Amount `json:"lastAmount,omitzero"`
	// Payee compares the row with what its payee's place has.
	Payee PayeeCheck `json:"payeeCheck,omitempty"`
	// LacksAddress is true if the row's rail needs an address. Form has further reasons for which a bank may reject the row.
	LacksAddress bool   `json:"lacksAddress,omitempty"`
	Form         string `json:"form,omitempty"`
	Sent         Sent   `json:"sent,omitzero"`
}

// Payee is where a row's money goes.
type Payee struct {
	Party       contract.Party `json:"payee"`
	Institution string         `json:"payeeTenant,omitempty"`
	BankCode    string         `json:"bankCode,omitempty"`
}

func payeeOf(row contract.BatchRow) Payee { return Payee{row.Payee, row.PayeeTenant, row.BankCode} }

// Row is a row with its marks, as a preview shows it.
type Row struct {
	batch.HeldRow
	// Holder is the name that the payee's place has, and Code says why that place does not accept the payee. Each may be empty.
	Holder string `json:"holder,omitempty"`
	Code   string `json:"code,omitempty"`
	Marks  Marks  `json:"marks,omitzero"`
}

// Kind is a kind of marks, by which rows are counted and selected.
type Kind struct {
	Name string
	// Text continues a number of rows.
	Text string
	// Warning is false for what is usual in a payroll.
	Warning bool
	Has     func(*Row) bool
}

// Kinds lists all kinds, the most serious first.
var Kinds = []Kind{
	{"duplicate", "equal to an earlier row of this or a recent batch", true, func(r *Row) bool { return r.Duplicate }},
	{"duplicateUnpaid", "equal to a row that is not paid yet, and may never be", true, func(r *Row) bool { return r.UnpaidIn != "" }},
	{"paidBefore", "paid recently with another amount", true, func(r *Row) bool { return r.Marks.PaidBefore.Batch != "" }},
	{"payeeTwice", "with a payee who is in the file more than once", true, func(r *Row) bool { return r.Marks.SamePayeeAs != 0 }},
	{"changed", "with a number that this retry changes", true, func(r *Row) bool { return r.Marks.ChangedFrom != Payee{} }},
	{"corrected", "with a number that a retry has changed", true, func(r *Row) bool { return r.Marks.CorrectedTo != Payee{} }},
	{"otherName", "whose account is held under another name", true, payeeIs(PayeeDiffers)},
	{"payeeUnusable", "whose payee has no account that can be paid", true, payeeIs(PayeeUnusable)},
	{"rejected", "that the rail will reject", true, func(r *Row) bool { return r.Marks.Rejection != "" }},
	{"noAddress", "without the address that the bank needs", true, func(r *Row) bool { return r.Marks.LacksAddress }},
	{"form", "that a bank may reject for their form", true, func(r *Row) bool { return r.Marks.Form != "" }},
	{"payeePending", "whose payee has not been looked up yet", true, payeeIs(PayeePending)},
	{"payeeUnchecked", "whose payee could not be looked up", true, payeeIs(PayeeFailed)},
	{"rulesUnchecked", "not checked against the rail's rules", true, func(r *Row) bool { return r.Marks.RulesUnchecked }},
	{"closeName", "whose account is held under a similar name", false, payeeIs(PayeeClose)},
	{"nameUnchecked", "whose name cannot be compared, because the place or the file gives none", false, payeeIs(PayeeNameless)},
	{"respelled", "with a text that is sent in another spelling", false, func(r *Row) bool { return r.Marks.Sent != Sent{} }},
	{"newPayee", "with a payee who was not in the last payroll", false, func(r *Row) bool { return r.Marks.NewPayee }},
	{"otherAmount", "with another amount than in the last payroll", false, func(r *Row) bool { return r.Marks.LastAmount.IsPositive() }},
}

func payeeIs(verdict PayeeCheck) func(*Row) bool {
	return func(r *Row) bool { return r.Marks.Payee == verdict }
}

// HasWarning reports whether a row has a mark that is a warning.
func HasWarning(r *Row) bool {
	return slices.ContainsFunc(Kinds, func(k Kind) bool { return k.Warning && k.Has(r) })
}

// StrangersFirst moves the rows whose holders have other names to the front, and otherwise keeps the order.
func StrangersFirst(rows []Row) {
	rank := map[PayeeCheck]int{PayeeDiffers: -1}
	slices.SortStableFunc(rows, func(a, b Row) int { return rank[a.Marks.Payee] - rank[b.Marks.Payee] })
}

// Review is the summary of what was found in a held batch.
type Review struct {
	// Rows counts the rows with each kind of mark, and RowsWithWarnings those with any warning.
	Rows             map[string]int `json:"rows"`
	RowsWithWarnings int            `json:"rowsWithWarnings"`
	// Payees is the progress and the result of the lookups.
	Payees PayeeCounts `json:"payees"`
	// Payers has the first payers of the file. PayersUnchecked counts the others.
	Payers          []*Payer `json:"payers"`
	PayersUnchecked int      `json:"payersUnchecked,omitempty"`
	// ChangesUnchecked is true for a retry whose file has expired, so that its payees could not be compared.
	ChangesUnchecked bool `json:"changesUnchecked,omitempty"`
}

// Reviewer reviews the held batches of a tenant.
type Reviewer struct {
	Tenant string
	Engine batch.Engine
	Now    func() time.Time
	Rails  places.Set
	// Store finds earlier payrolls, Orders applies the rails' rules, and System has the payers' accounts. Each may be nil, and its check
	// is then reported as not made.
	Store  *ops.Store
	Orders *intake.Service
	System ams.System
}

// Review marks the rows that [batch.Preview] has returned. Only a failure of the engine is an error.
func (r Reviewer) Review(ctx context.Context, id string, held []batch.HeldRow) (*Review, []Row, error) {
	order, _, err := batch.Submitted(ctx, r.Engine, r.Tenant, id)
	if err != nil {
		return nil, nil, err
	}
	rows := make([]Row, len(held))
	for i := range held {
		rows[i].HeldRow = held[i]
		r.checkForm(&rows[i])
	}
	if err := r.markPayees(ctx, order, rows); err != nil {
		return nil, nil, err
	}
	markRepeatedPayees(rows)
	if err := r.markPaidBefore(ctx, id, held, rows); err != nil {
		return nil, nil, err
	}
	review := &Review{Rows: map[string]int{}}
	review.Payers, review.PayersUnchecked = payersOf(rows)

	// Each check writes fields of its own, and has its own timeout.
	var checks sync.WaitGroup
	checks.Go(func() { r.checkCover(ctx, order, review.Payers) })
	checks.Go(func() { r.checkRules(ctx, order, rows) })
	if order.Retry != nil {
		var compared bool
		compared, err = r.markChangedPayees(ctx, order, rows)
		review.ChangesUnchecked = !compared
	} else {
		r.compareWithLast(ctx, review.Payers)
	}
	checks.Wait()
	review.count(rows)
	return review, rows, err
}

func (r *Review) count(rows []Row) {
	for i := range rows {
		r.Payees.add(rows[i].Marks.Payee)
		for _, kind := range Kinds {
			if kind.Has(&rows[i]) {
				r.Rows[kind.Name]++
			}
		}
		if HasWarning(&rows[i]) {
			r.RowsWithWarnings++
		}
	}
}

func markRepeatedPayees(rows []Row) {
	first := make(map[batch.PartyKey]*Row, len(rows))
	for i := range rows {
		row := &rows[i]
		key := batch.PayeeKey(row.BatchRow)
		earlier := first[key]
		if earlier == nil {
			first[key] = row
			continue
		}
		row.Marks.SamePayeeAs = earlier.Row
		if earlier.Marks.SamePayeeAs == 0 {
			earlier.Marks.SamePayeeAs = row.Row
		}
	}
}

func (r Reviewer) markPaidBefore(ctx context.Context, id string, held []batch.HeldRow, rows []Row) error {
	earlier, err := batch.OtherAmounts(ctx, r.Engine, r.Tenant, id, held, r.Now())
	for i := range earlier {
		rows[i].Marks.PaidBefore = earlier[i]
	}
	return err
}

// markChangedPayees compares a retry with its file, because that is what an approver has seen.
func (r Reviewer) markChangedPayees(ctx context.Context, retry contract.BatchOrder, rows []Row) (compared bool, err error) {
	file, _, err := batch.Submitted(ctx, r.Engine, r.Tenant, retry.Retry.Of[0])
	var original []contract.BatchRow
	if err == nil {
		original, err = batch.ReadRows(ctx, r.Engine, r.Tenant, file.AsSubmitted())
	}
	if errors.Is(err, sdk.ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	inFile := make(map[batch.PartyKey]int, len(original))
	for _, row := range original {
		inFile[batch.PayeeKey(row)] = row.Row
	}
	for i := range rows {
		row := &rows[i]
		was := original[row.Row-1] // A file's rows are numbered without gaps.
		if batch.PayeeKey(was) != batch.PayeeKey(row.BatchRow) {
			row.Marks.ChangedFrom = payeeOf(was)
			row.Marks.SamePayeeAs = cmp.Or(row.Marks.SamePayeeAs, inFile[batch.PayeeKey(row.BatchRow)])
		}
	}
	return true, nil
}
