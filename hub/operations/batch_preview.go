package operations

import (
	"context"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/batch"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/amscall"
)

// BatchPreview is what an approver reads. It has totals and rows only while the batch is held.
type BatchPreview struct {
	batch.Summary
	Totals []PreviewTotal `json:"totals"`
	// Rows are one page of the rows.
	Rows  []PreviewRow `json:"rows"`
	Pages int          `json:"pages"`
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
}

// PreviewRow is a row with what its payee's place says. Both fields are empty if the place has no lookup or did not respond.
type PreviewRow struct {
	batch.HeldRow
	Holder string `json:"holder,omitempty"`
	// Code says why the place does not accept the payee.
	Code string `json:"code,omitempty"`
}

// A preview reads from the places that payments use, so it makes few calls and does not wait long.
const (
	rowsPerPage    = 100
	previewLookups = 4
	previewTimeout = 3 * time.Second
)

// rowPage returns the page that a request asks for, and the number of pages.
func rowPage[T any](r *request, rows []T) ([]T, int, error) {
	q, err := r.query("page")
	if err != nil {
		return nil, 0, err
	}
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
	if err != nil || s.Status != batch.Held {
		return p, err
	}
	rows, err := batch.Preview(r.Context(), a.engine, s.PayerFSP, s.BatchID, a.now())
	if err != nil {
		return nil, err
	}
	if err := p.addUp(rows); err != nil {
		return nil, err
	}
	if rows, p.Pages, err = rowPage(r, rows); err != nil {
		return nil, err
	}
	for _, row := range rows {
		p.Rows = append(p.Rows, PreviewRow{HeldRow: row})
	}
	ctx, cancel := context.WithTimeout(r.Context(), previewTimeout)
	defer cancel()
	var calls errgroup.Group
	calls.SetLimit(previewLookups)
	for i := range p.Totals {
		calls.Go(func() error { a.readFloat(ctx, s.PayerFSP, &p.Totals[i]); return nil })
	}
	for i := range p.Rows {
		calls.Go(func() error { a.findHolder(ctx, s.PayerFSP, &p.Rows[i]); return nil })
	}
	return p, calls.Wait()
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
	if float := on.Float(ctx); float.Currency == total.New.Currency {
		total.Float, total.Short = payment.Wire(float), float.Minor < total.New.Minor
	}
}

func (a *payrollAPI) findHolder(ctx context.Context, tenant string, row *PreviewRow) {
	if ctx.Err() != nil || auth.Masked(ctx) || a.systems == nil {
		return
	}
	if on := a.rails.Find(tenant, row.PayeeTenant); on != nil {
		if on.Paused(ctx) { // it may have a credential that further calls would lock
			return
		}
		name, result := on.FindParty(rail.WithBankCode(ctx, row.BankCode), row.Payee)
		if row.Holder = name; result.State == rail.Rejected {
			row.Code = string(result.Code)
		}
		return
	}
	system, known := a.systems(row.PayeeTenant)
	if !known {
		return
	}
	found := amscall.FindParty(ctx, system, row.Payee)
	party, _ := found.Value()
	rejection, _ := found.Rejection()
	row.Holder, row.Code = party.Name, string(rejection.Code)
}

// failedRows serves GET /api/v1/batches/{batchId}/failed-rows.
func (a *payrollAPI) failedRows(r *request) (any, error) {
	s, err := a.find(r)
	if err != nil {
		return nil, err
	}
	rows, err := batch.FailedRows(r.Context(), a.engine, s.PayerFSP, s.BatchID)
	if err != nil {
		return nil, err
	}
	var page struct {
		Rows  []batch.FailedRow `json:"rows"`
		Pages int               `json:"pages"`
	}
	page.Rows, page.Pages, err = rowPage(r, rows)
	return page, err
}
