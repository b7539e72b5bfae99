package backoffice

import (
	"context"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/hub/internal/orders/payroll"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/payment"
)

// BatchPreview is what an approver reads. It has totals and rows only while the batch is held.
type BatchPreview struct {
	batch.Summary
	Totals []PreviewTotal `json:"totals"`
	// Rows are one page of the rows.
	Rows  []PreviewRow `json:"rows"`
	Pages int          `json:"pages"`
	// Review counts the marks of all rows, and has the payers. Notes say what was not read of the file. Each may be nil.
	Review *payroll.Review `json:"review,omitempty"`
	Notes  *batch.Notes    `json:"notes,omitempty"`
}

// PreviewTotal adds up the rows for one institution or rail, in one currency.
type PreviewTotal struct {
	PayeeFSP string       `json:"payeeFsp"`
	All      money.Amount `json:"all"`
	// New leaves out the duplicates.
	New money.Amount `json:"new"`
	// Float is absent unless a rail reports it. Short is true if it does not cover the new rows.
	Float contract.Amount `json:"float,omitzero"`
	Short bool            `json:"short,omitempty"`
	// FloatUnchecked is true if the rail was queried for its float, and has not given it.
	FloatUnchecked bool `json:"floatUnchecked,omitempty"`
}

// PreviewRow is a row with its marks, and with what its payee's place has.
type PreviewRow = payroll.Row

// A preview reads the floats from the rails that payments use, so it makes few calls and does not wait long.
const (
	rowsPerPage    = 100
	floatsAtOnce   = 4
	previewTimeout = 3 * time.Second
)

// rowPage returns the page that a request asks for, and the number of pages.
func rowPage[T any](q parameters, rows []T) ([]T, int, error) {
	page, err := q.number("page", 1, 10_000)
	if err != nil {
		return nil, 0, err
	}
	return rows[min((page-1)*rowsPerPage, len(rows)):min(page*rowsPerPage, len(rows))], (len(rows) + rowsPerPage - 1) / rowsPerPage, nil
}

// preview serves GET /api/v1/batches/{batchId}/preview.
func (a *payrollAPI) preview(r *request) (any, error) {
	s, err := a.find(r)
	p := BatchPreview{Summary: s, Totals: []PreviewTotal{}, Rows: []PreviewRow{}}
	if err == nil && s.Draft {
		p.Notes, err = batch.NotesOf(r.Context(), a.engine, s.PayerFSP, s.BatchID)
	}
	if err != nil || s.Status != batch.Held {
		return p, err
	}
	q, err := r.query("page", "mark")
	if err != nil {
		return nil, err
	}
	wanted, err := markFilter(q.Get("mark"))
	if err != nil {
		return nil, err
	}
	rows, err := a.review(r.Context(), &p)
	if err != nil {
		return nil, err
	}
	rows = slices.DeleteFunc(rows, func(row payroll.Row) bool { return !wanted(&row) })
	payroll.StrangersFirst(rows)
	if rows, p.Pages, err = rowPage(q, rows); err != nil {
		return nil, err
	}
	p.Rows = append(p.Rows, rows...)
	ctx, cancel := context.WithTimeout(r.Context(), previewTimeout)
	defer cancel()
	var calls errgroup.Group
	calls.SetLimit(floatsAtOnce)
	for i := range p.Totals {
		calls.Go(func() error { a.readFloat(ctx, s.PayerFSP, &p.Totals[i]); return nil })
	}
	return p, calls.Wait()
}

// markFilter returns the condition of the rows with a kind of mark, with any warning, or of all rows.
func markFilter(name string) (func(*payroll.Row) bool, error) {
	const anyWarning = "warning"
	switch name {
	case "":
		return func(*payroll.Row) bool { return true }, nil
	case anyWarning:
		return payroll.HasWarning, nil
	}
	names := []string{anyWarning}
	for _, kind := range payroll.Kinds {
		if kind.Name == name {
			return kind.Has, nil
		}
		names = append(names, kind.Name)
	}
	return nil, wrong("mark must be one of %s", strings.Join(names, ", "))
}

// review gives a preview its totals and its review, and returns all rows.
func (a *payrollAPI) review(ctx context.Context, p *BatchPreview) (rows []payroll.Row, err error) {
	held, err := batch.Preview(ctx, a.engine, p.PayerFSP, p.BatchID, a.now())
	if err != nil {
		return nil, err
	}
	if err := p.addUp(held); err != nil {
		return nil, err
	}
	reviewer := payroll.Reviewer{Tenant: p.PayerFSP, Engine: a.engine, Now: a.now, Rails: a.rails, Store: a.store, Orders: a.kinds.Intake}
	if !auth.Masked(ctx) { // a viewer sees no balances
		if system, known := a.kinds.Systems(p.PayerFSP); known {
			reviewer.System = system
		}
	}
	p.Review, rows, err = reviewer.Review(ctx, p.BatchID, held)
	return rows, err
}

func (p *BatchPreview) addUp(rows []batch.HeldRow) error {
	p.DuplicateRows = 0
	for _, row := range rows {
		amount, err := money.Parse(row.Amount.Value, row.Amount.Currency)
		if err != nil {
			return err
		}
		i := slices.IndexFunc(p.Totals, func(t PreviewTotal) bool { return t.PayeeFSP == row.PayeeTenant && t.All.Currency == amount.Currency })
		if i < 0 {
			zero := money.Amount{Currency: amount.Currency}
			i, p.Totals = len(p.Totals), append(p.Totals, PreviewTotal{PayeeFSP: row.PayeeTenant, All: zero, New: zero})
		}
		if !row.SucceededLate {
			p.Totals[i].All.Minor += amount.Minor // the file's totals did not overflow
		}
		if row.Duplicate {
			p.DuplicateRows++
		} else {
			p.Totals[i].New.Minor += amount.Minor
		}
	}
	return nil
}

func (a *payrollAPI) readFloat(ctx context.Context, tenant string, total *PreviewTotal) {
	on := a.rails.Find(tenant, total.PayeeFSP)
	if on == nil {
		return
	}
	float := on.Float(ctx)
	_, reports := on.Rail.(rail.BalanceReader)
	total.FloatUnchecked = reports && float.Currency == ""
	if float.Currency == total.New.Currency {
		total.Float, total.Short = payment.Wire(float), float.Minor < total.New.Minor
	}
}

// failedRows serves GET /api/v1/batches/{batchId}/failed-rows.
func (a *payrollAPI) failedRows(r *request) (any, error) {
	s, err := a.find(r)
	if err != nil {
		return nil, err
	}
	q, err := r.query("page")
	if err != nil {
		return nil, err
	}
	rows, err := batch.FailedRows(r.Context(), a.engine, s.PayerFSP, s.BatchID)
	if err != nil {
		return nil, err
	}
	disputed, err := a.store.Disputed(r.Context(), s.PayerFSP)
	if err != nil {
		return nil, err
	}
	batch.MarkDisputed(rows, disputed)
	var page struct {
		Rows  []batch.FailedRow `json:"rows"`
		Pages int               `json:"pages"`
	}
	page.Rows, page.Pages, err = rowPage(q, rows)
	return page, err
}
