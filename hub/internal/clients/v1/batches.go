package v1

import (
	"errors"
	"fmt"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/clients/v1/rest"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/hub/internal/orders/payroll"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/payment/public"
)

// batches serves /v1/batches.
type batches struct{ *API }

const (
	batchScheduled = "SCHEDULED"
	maxBatchBody   = 8 << 20
	batchTimeout   = time.Minute
	resultTimeout  = 5 * time.Minute
)

type batchObject struct {
	ID          string            `json:"id"`
	State       string            `json:"state"`
	Purpose     string            `json:"purpose,omitempty"`
	Metadata    map[string]string `json:"metadata,omitempty"`
	FileName    string            `json:"fileName,omitempty"`
	Program     string            `json:"program,omitempty"`
	RetryOf     string            `json:"retryOf,omitempty"`
	HeldBatch   string            `json:"heldBatch,omitempty"`
	Counts      batchCounts       `json:"counts"`
	Totals      []batchTotal      `json:"totals"`
	DuplicateOf string            `json:"duplicateOf,omitempty"`
	Warnings    []string          `json:"warnings,omitempty"`
	ExecuteAt   time.Time         `json:"executeAt,omitzero"`
	CreatedAt   time.Time         `json:"createdAt"`
}

type batchCounts struct {
	Total     int `json:"total"`
	Committed int `json:"committed"`
	Aborted   int `json:"aborted"`
	InDoubt   int `json:"inDoubt"`
	Pending   int `json:"pending"`
	Cancelled int `json:"cancelled"`
	Skipped   int `json:"skipped"`
	Returned  int `json:"returned,omitempty"`
	Refunded  int `json:"refunded,omitempty"`

	Blocked    int `json:"blocked,omitempty"`
	NotStopped int `json:"notStopped,omitempty"`
}

type batchTotal struct {
	Currency  string `json:"currency"`
	Total     string `json:"total"`
	Committed string `json:"committed"`
	Aborted   string `json:"aborted"`
	Returned  string `json:"returned,omitempty"`
	Refunded  string `json:"refunded,omitempty"`
}

func (h batches) create(r *rest.Request) (rest.Response, error) {
	var order BatchRequest
	if err := r.Decode("BatchRequest", &order); err != nil {
		return rest.Response{}, err
	}
	for i, row := range order.Payments {
		if err := checkRow(r, fmt.Sprint("payments.", i), row, order.Program); err != nil {
			return rest.Response{}, err
		}
	}
	e, err := envelopeOf(r, order)
	if err != nil {
		return rest.Response{}, err
	}
	stored := contract.BatchOrder{
		CorrelationID: e.Key, Purpose: order.Purpose, CreatedBy: e.CreatedBy, ExecuteAt: millis(order.ExecuteAt),
		Program: order.Program, Institution: order.Registrar, Labels: contract.BatchLabels{Metadata: order.Metadata},
	}
	return h.accept(r, stored, payroll.OrdersFile(e.Content, order.Payments))
}

// accept creates the batch of a list or a file.
func (h batches) accept(r *rest.Request, order contract.BatchOrder, file payroll.File) (rest.Response, error) {
	accepted, err := h.Batches.Accept(r.Context(), payroll.Request{
		Tenant: r.Tenant, Accounts: r.Viewer.Accounts, Order: order, File: file,
		Rejection: checkProgram(h.Orders.Directories[r.Tenant.ID], order.Program),
	})
	if err != nil {
		return rest.Response{}, batchProblem(r.Context(), err, file.PathSeparator())
	}
	b, err := h.read(r, accepted.ID)
	b.Warnings = accepted.Warnings
	return created("/v1/batches/"+accepted.ID, !accepted.Created, b), err
}

// checkRow rejects what a row of a batch cannot hold.
func checkRow(r *rest.Request, field string, row public.Order, program string) error {
	switch {
	case row.From.ID == "" && program == "":
		return rest.Invalid(field+".from", "is required")
	case row.From.Institution != "" && row.From.Institution != r.Tenant.ID:
		return rest.Invalid(field+".from.institution", "must be the caller's tenant: a batch cannot collect")
	case row.From.BankCode != "":
		return rest.Invalid(field+".from.bankCode", "is not available in a batch")
	case row.From.Address != contract.Address{}:
		return rest.Invalid(field+".from.address", "is not available in a batch")
	}
	return nil
}

func (h batches) get(r *rest.Request) (rest.Response, error) {
	b, err := h.read(r, r.PathValue("id"))
	return rest.OK(b), err
}

// checkMayCancelIn keeps a caller from cancelling a batch that another user has prepared, or any of its rows. id may be empty.
func (a *API) checkMayCancelIn(r *rest.Request, id string) error {
	if !a.GuardsPayrolls || id == "" {
		return nil
	}
	order, _, err := batch.Submitted(r.Context(), a.Engine, r.Tenant.ID, id)
	if err == nil && order.Draft && order.CreatedBy != auth.Origin(r.Context()) {
		return rest.Errorf(rest.Forbidden, "another user has prepared the batch, so only an operator can cancel it or its rows")
	}
	return err
}

func (h batches) cancel(r *rest.Request) (rest.Response, error) {
	if err := r.Decode("Empty", &struct{}{}); err != nil {
		return rest.Response{}, err
	}
	b, err := h.read(r, r.PathValue("id"))
	if err != nil {
		return rest.Response{}, err
	}
	if err := h.checkMayCancelIn(r, b.ID); err != nil {
		return rest.Response{}, err
	}
	if err := batch.Withdraw(r.Context(), h.Engine, r.Tenant.ID, b.ID, auth.Origin(r.Context())); err != nil {
		return rest.Response{}, err
	}
	b, err = h.read(r, b.ID)
	if b.State == batch.Completed {
		return rest.Response{}, rest.Errorf(rest.InvalidState, "the batch is COMPLETED, and cannot be cancelled")
	}
	auth.NoteEffect(r.Context(), "batch %s is cancelled", r.PathValue("id"))
	return rest.OK(b), err
}

// submitted returns the order of a batch. A key with limited accounts finds only those that it has created.
func (h batches) submitted(r *rest.Request, id string) (contract.BatchOrder, error) {
	missing := rest.Errorf(rest.NotFound, "there is no such batch")
	if len(id) > maxID {
		return contract.BatchOrder{}, missing
	}
	order, _, err := batch.Submitted(r.Context(), h.Engine, r.Tenant.ID, id)
	switch {
	case errors.Is(err, sdk.ErrNotFound):
		return contract.BatchOrder{}, missing
	case err != nil:
		return contract.BatchOrder{}, err
	case len(r.Viewer.Accounts) > 0 && order.CreatedBy != auth.Origin(r.Context()):
		return contract.BatchOrder{}, missing
	}
	return order, nil
}

// read returns a batch with its current counts.
func (h batches) read(r *rest.Request, id string) (batchObject, error) {
	order, err := h.submitted(r, id)
	if err != nil {
		return batchObject{}, err
	}
	s, err := batch.Find(r.Context(), h.Engine, h.BatchTotals, r.Tenant.ID, id)
	if err != nil {
		return batchObject{}, err
	}
	b := batchObject{
		ID: id, State: s.Status, Purpose: s.Purpose, DuplicateOf: s.PossibleDuplicateOf, CreatedAt: time.UnixMilli(s.CreatedAt).UTC(),
		Metadata: order.Labels.Metadata, FileName: order.FileName, Program: order.Program, RetryOf: s.RetryOf,
		Counts: batchCounts{
			Total: s.Total, Committed: s.Successful, Aborted: s.Failed, InDoubt: s.InDoubt,
			Pending: s.Ongoing, Cancelled: s.Cancelled, Skipped: s.Skipped, Returned: s.Returned, Refunded: s.Refunded,
			Blocked: s.Blocked, NotStopped: s.NotStopped,
		},
	}
	for _, sum := range s.Amounts {
		b.Totals = append(b.Totals, batchTotal{
			sum.Currency, sum.TotalAmount, sum.SuccessfulAmount, sum.FailedAmount, sum.ReturnedAmount, sum.RefundedAmount,
		})
	}
	if order.ExecuteAt != 0 {
		b.ExecuteAt = time.UnixMilli(order.ExecuteAt).UTC()
	}
	if b.State == batch.InProgress && b.ExecuteAt.After(h.Now()) {
		b.State = batchScheduled
	}
	return b, nil
}
