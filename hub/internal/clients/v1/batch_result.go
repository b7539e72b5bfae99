package v1

import (
	"bytes"
	"cmp"
	"context"
	"encoding/csv"
	"errors"
	"net/http"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/clients/v1/rest"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/hub/internal/orders/payroll"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/payment/public"
	"github.com/payhub/payhub/internal/platform/sheet"
)

var resultColumns = slices.Concat(payroll.ResultColumns, []string{"returned_amount", "refunded_amount", "payee_name", "payee_holder"})

const (
	concurrentLookups = 16
	downloadWait      = 10 * time.Second
	resultTimeLayout  = "2006-01-02T15:04:05.000Z07:00"
)

// result builds the whole file before it responds, so that an error cannot look like a shorter file.
func (h batches) result(r *rest.Request) (rest.Response, error) {
	ctx := r.Context()
	order, err := h.submitted(r, r.PathValue("id"))
	if err != nil {
		return rest.Response{}, err
	}
	if err := h.awaitDownloadSlot(r); err != nil {
		return rest.Response{}, err
	}
	started, hasStarted, err := batch.Started(ctx, h.Engine, r.Tenant.ID, order.ID)
	if err != nil {
		return rest.Response{}, err
	}
	if hasStarted {
		order = started
	}
	viewer, err := h.Resolve(ctx, r.Viewer)
	if err != nil {
		return rest.Response{}, err
	}
	var content bytes.Buffer
	file := resultFile{API: h.API, viewer: viewer, out: csv.NewWriter(&content), isPastStartedRows: !hasStarted}
	_ = file.out.Write(resultColumns) // writes to a buffer cannot fail
	err = payroll.EachResultPart(ctx, h.Engine, r.Tenant.ID, order, func(rows []payroll.ResultRow) error { return file.add(ctx, rows) })
	file.out.Flush()
	return rest.Response{Status: http.StatusOK, Header: http.Header{"Content-Type": {"text/csv; charset=utf-8"}}, File: content.Bytes()}, err
}

// awaitDownloadSlot bounds the files of one tenant that are in memory. The request keeps its slot until its response is written.
func (h batches) awaitDownloadSlot(r *rest.Request) error {
	stored, _ := h.downloads.LoadOrStore(r.Tenant.ID, payroll.NewSlots())
	slots := stored.(payroll.Slots)
	waiting, cancel := context.WithTimeout(r.Context(), downloadWait)
	defer cancel()
	if !slots.Acquire(waiting) {
		return rest.Errorf(rest.TooManyRequests, "too many results of this tenant are being downloaded; repeat the request")
	}
	context.AfterFunc(r.Context(), slots.Release)
	return nil
}

// resultFile writes the rows of one batch with their payments, as one caller sees them.
type resultFile struct {
	*API
	viewer public.Viewer
	out    *csv.Writer
	// isPastStartedRows is true after a part without any payment. Rows start in order, so the later ones need no lookup in the engine.
	isPastStartedRows bool
}

func (f *resultFile) add(ctx context.Context, rows []payroll.ResultRow) error {
	payments, err := f.payments(ctx, payroll.PaymentIDs(rows))
	if err != nil {
		return err
	}
	for _, row := range rows {
		var shown public.Payment
		if p := payments[row.PaymentID]; p != nil {
			if shown, err = f.Show(ctx, p, f.viewer); err != nil {
				return err
			}
		}
		cells := append(row.Cells(outcomeOf(shown)), shown.Returned.Value, shown.Refunded.Value)
		cells = append(cells, cmp.Or(shown.To.Name, row.PayeeName), shown.To.Holder)
		for i, cell := range cells {
			cells[i] = sheet.AsText(cell)
		}
		_ = f.out.Write(cells) // writes to a buffer cannot fail
	}
	return nil
}

func outcomeOf(p public.Payment) payroll.Outcome {
	o := payroll.Outcome{State: string(p.State), PaymentID: p.ID}
	if p.Failure != nil {
		o.Code, o.Reason = string(p.Failure.Code), p.Failure.Message
	}
	if !p.CompletedAt.IsZero() {
		o.CompletedAt = p.CompletedAt.UTC().Format(resultTimeLayout)
	}
	return o
}

// payments returns those that have started, by id. The store lags, so only its final states count, and the engine has the others.
func (f *resultFile) payments(ctx context.Context, ids []string) (_ map[string]*payment.Payment, err error) {
	var stored map[string]ops.Transfer
	if f.Store != nil {
		if stored, err = ops.NewBatches(f.Store).Payments(ctx, ids); err != nil {
			return nil, err
		}
	}
	read := make([]found, len(ids))
	lookups, ctx := errgroup.WithContext(ctx)
	lookups.SetLimit(concurrentLookups)
	for i, id := range ids {
		lookups.Go(func() (err error) {
			switch row, isStored := stored[id]; {
			case row.HasJournal() && row.Payment.Status().State.Final():
				read[i].Payment = row.Payment
			case isStored:
				read[i], err = finder{f.API}.current(ctx, row)
			case !f.isPastStartedRows:
				read[i], err = finder{f.API}.byKey(ctx, sdk.OnceKey{Tenant: f.viewer.Tenant, API: journal.APITransfer, Key: id})
				if errors.Is(err, sdk.ErrNotFound) {
					return nil
				}
			}
			return err
		})
	}
	if err := lookups.Wait(); err != nil {
		return nil, err
	}
	payments := map[string]*payment.Payment{}
	for i, p := range read {
		if p.Payment != nil {
			payments[ids[i]] = p.Payment
		}
	}
	if len(ids) > 0 && len(payments) == 0 {
		f.isPastStartedRows = true
	}
	return payments, nil
}
