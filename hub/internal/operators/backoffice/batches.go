package backoffice

import (
	"context"
	"errors"
	"math/big"
	"net/http"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/internal/ops"
)

// shownBatch is a batch with the fields of Payment Hub EE, and what an operator needs beside them.
type shownBatch struct {
	batch.Summary
	InstanceKey int64      `json:"processInstanceKey,string"` // to be cancelled by
	CompletedAt int64      `json:"completedAt,omitempty"`     // ms since the epoch
	SubBatches  []subBatch `json:"subBatches"`
}

// subBatch is what the payments of a batch to one institution come to, as far as they were started.
type subBatch struct {
	SubBatchID string `json:"subBatchId"` // the payee's institution
	BatchID    string `json:"batchId"`
	PayeeFSP   string `json:"payeeFsp"`
	batch.Counts
	batch.Sums
	Amounts []batch.Sums `json:"amounts"`
}

// showBatchOf makes the answer about a batch.
func showBatchOf(b *ops.Batch) (shownBatch, error) {
	all, err := batch.Add(b.Sums, func(s ops.BatchSum) contract.BatchSum { return s.BatchSum })
	if err != nil {
		return shownBatch{}, err
	}
	summary, err := batch.Summarize(b.Tenant, b.Order, all, string(b.State))
	shown := shownBatch{Summary: summary, InstanceKey: b.InstanceKey, CompletedAt: b.EndedAt, SubBatches: []subBatch{}}
	for begin := 0; begin < len(b.Sums) && err == nil; {
		end := begin + 1
		for end < len(b.Sums) && b.Sums[end].PayeeFSP == b.Sums[begin].PayeeFSP {
			end++
		}
		var one subBatch
		one, err = subBatchOf(b, b.Sums[begin:end])
		shown.SubBatches, begin = append(shown.SubBatches, one), end
	}
	return shown, err
}

// subBatchOf sums up the payments to one institution.
func subBatchOf(b *ops.Batch, sums []ops.BatchSum) (subBatch, error) {
	order, own := contract.BatchOrder{ID: b.Order.ID}, make([]contract.BatchSum, len(sums))
	totals := map[money.Currency]money.Amount{}
	for i, s := range sums {
		own[i] = s.BatchSum
		order.Payments += s.Payments
		total, err := money.Amount{Minor: totals[s.Amount.Currency].Minor, Currency: s.Amount.Currency}.Add(s.Amount)
		if err != nil {
			return subBatch{}, err
		}
		totals[s.Amount.Currency] = total
	}
	for _, total := range b.Order.Amounts {
		if own, there := totals[total.Currency]; there {
			order.Amounts = append(order.Amounts, own)
		}
	}
	s, err := batch.Summarize(b.Tenant, order, own, batch.InProgress)
	return subBatch{SubBatchID: sums[0].PayeeFSP, BatchID: b.Order.ID, PayeeFSP: sums[0].PayeeFSP, Counts: s.Counts, Sums: s.Sums, Amounts: s.Amounts}, err
}

// batchPage is a list of batches in the form of Payment Hub EE. The sums are of the batches that are in it.
type batchPage struct {
	Batches    int64        `json:"totalBatches"` // that fit the filter, counted up to 10,000
	Payments   int          `json:"totalTransactions"`
	Amount     string       `json:"totalAmount,omitempty"` // when all are in one currency
	SubBatches int          `json:"totalSubBatches"`
	Data       []shownBatch `json:"data"`
	Next       string       `json:"next,omitempty"`
}

// batchAPI shows batches of payments and their results.
type batchAPI struct {
	maskers
	store  *ops.Store
	engine action.Engine
}

// listBatches serves GET /api/v1/batches.
func (a *batchAPI) listBatches(r *request) (any, error) {
	q, err := r.parameters("offset", "dateFrom", "dateTo", "registeringInstitutionId", "payerFsp", "batchId", "clientCorrelationId", "state",
		"page", "size", "sortedBy", "sortedOrder")
	if err == nil {
		err = q.pheeBatchPaging()
	}
	if err != nil {
		return nil, err
	}
	f := ops.BatchFilter{
		ID: q.Get("batchId"), CorrelationID: q.Get("clientCorrelationId"), Tenant: q.Get("payerFsp"), Institution: q.Get("registeringInstitutionId"), State: q.Get("state"),
	}
	if f.Started, err = q.period("dateFrom", "dateTo"); err != nil {
		return nil, err
	}
	if offset := q.Get("offset"); offset != "" && offset != "0" {
		if q.page.Offset, err = q.number("offset", 0, 10_000); err != nil {
			return nil, err
		}
	}
	if err := r.ownBatches(&f); err != nil {
		return nil, err
	}
	q.page.Total = true
	found, err := ops.NewBatches(a.store).List(r.Context(), f, q.page)
	if err != nil {
		return nil, err
	}
	page := batchPage{Batches: found.Total, Data: []shownBatch{}, Next: found.Next}
	for i := range found.Items {
		shown, err := showBatchOf(&found.Items[i])
		if err != nil {
			return nil, err
		}
		page.Data = append(page.Data, shown)
		page.Payments += shown.Total
		page.SubBatches += len(shown.SubBatches)
	}
	page.Amount = totalOf(found.Items)
	return page, nil
}

// totalOf adds up batches in one currency; empty when there are several, or none.
func totalOf(batches []ops.Batch) string {
	sum, currency := new(big.Int), money.Currency("")
	for _, b := range batches {
		for _, amount := range b.Order.Amounts {
			if currency != "" && currency != amount.Currency {
				return ""
			}
			currency = amount.Currency
			sum.Add(sum, big.NewInt(amount.Minor))
		}
	}
	if !sum.IsInt64() || currency == "" {
		return ""
	}
	return money.Amount{Minor: sum.Int64(), Currency: currency}.Decimal()
}

// ownBatches shows a caller that speaks for an institution, as Payment Hub EE's do, the batches of that one.
func (r *request) ownBatches(f *ops.BatchFilter) error {
	if r.Header.Get(headersTenant[0]) == "" && r.Header.Get(headersTenant[1]) == "" {
		return nil
	}
	tenant, err := r.tenant()
	if err == nil && f.Tenant != "" && f.Tenant != tenant {
		err = wrong("payerFsp does not match the tenant in %s", headersTenant[0])
	}
	f.Tenant = tenant
	return err
}

// findBatch reads the batch with an id.
func (a *batchAPI) findBatch(r *request, id string) (*ops.Batch, error) {
	f := ops.BatchFilter{ID: id}
	if id == "" || !action.Printable(id, maxParameter) {
		return nil, wrong("batchId is required")
	}
	if err := r.ownBatches(&f); err != nil {
		return nil, err
	}
	found, err := ops.NewBatches(a.store).List(r.Context(), f, ops.Page{Limit: 1})
	if err == nil && len(found.Items) == 0 {
		err = ops.ErrNotFound
	}
	if err != nil {
		return nil, err
	}
	return &found.Items[0], nil
}

// showBatch serves GET /api/v1/batch, /api/v1/batch/{batchId} and /api/v1/batches/{batchId}.
func (a *batchAPI) showBatch(r *request) (any, error) {
	q, err := r.query("batchId", "associations") // sub-batches are always there
	if err != nil {
		return nil, err
	}
	b, err := a.findBatch(r, r.PathValue("batchId")+q.Get("batchId"))
	if err != nil {
		return nil, err
	}
	return showBatchOf(b)
}

// showSubBatch serves GET /api/v1/batches/{batchId}/subBatches/{subBatchId}.
func (a *batchAPI) showSubBatch(r *request) (any, error) {
	if _, err := r.query("offset", "limit"); err != nil { // the response has totals, and no rows to page through
		return nil, err
	}
	b, err := a.findBatch(r, r.PathValue("batchId"))
	if err != nil {
		return nil, err
	}
	shown, err := showBatchOf(b)
	if err != nil {
		return nil, err
	}
	for _, s := range shown.SubBatches {
		if s.SubBatchID == r.PathValue("subBatchId") {
			return s, nil
		}
	}
	return nil, ops.ErrNotFound
}

// batchPayments serves GET /api/v1/batch/detail and /api/v1/batch/transactions: the payments of a batch, or its result as a file.
func (a *batchAPI) batchPayments(r *request) (any, error) {
	q, err := r.query("batchId", "status", "pageNo", "pageSize", "offset", "limit", "command")
	if err != nil {
		return nil, err
	}
	b, err := a.findBatch(r, q.Get("batchId"))
	if err != nil {
		return nil, err
	}
	switch q.Get("command") {
	case "":
	case "download":
		return a.batchResult(r.Context(), b)
	default:
		return nil, wrong("command must be download or absent")
	}
	filter := ops.TransferFilter{BatchID: b.Order.ID, Tenant: b.Tenant}
	if filter.States, err = statesIn(pheeStatuses, strings.ToUpper(q.Get("status"))); err != nil {
		return nil, err
	}
	size, number, err := q.batchPage()
	if err != nil {
		return nil, err
	}
	found, err := a.store.Transfers(r.Context(), filter, ops.Page{Limit: size, Offset: number * size, Ascending: true, Total: true})
	if err != nil {
		return nil, err
	}
	return pheePageOf(found, number, size, func(t *ops.Transfer) pheeTransfer { return r.pheeTransferOf(t, b.Tenant) }), nil
}

// batchPage reads which page is wanted, under either of the names that Payment Hub EE has for it.
func (q parameters) batchPage() (size, number int, err error) {
	if size, err = q.number("pageSize", 20, 1000); err == nil && q.Get("limit") != "" {
		size, err = q.number("limit", 20, 1000)
	}
	if text := q.Get("pageNo"); err == nil && text != "" && text != "0" {
		number, err = q.number("pageNo", 0, 10_000)
	}
	if text := q.Get("offset"); err == nil && text != "" && text != "0" {
		number, err = q.number("offset", 0, 10_000)
		number /= size
	}
	return size, number, err
}

// downloadBatch serves GET /api/v1/batches/{batchId}/result.csv.
func (a *batchAPI) downloadBatch(r *request) (any, error) {
	if err := r.plain(); err != nil {
		return nil, err
	}
	b, err := a.findBatch(r, r.PathValue("batchId"))
	if errors.Is(err, ops.ErrNotFound) {
		const cure = "a batch that is held or scheduled has no result yet: see GET /api/v1/batches/held, or its /preview"
		return nil, refuse(http.StatusNotFound, cure, "no batch with this id has started")
	}
	if err != nil {
		return nil, err
	}
	return a.batchResult(context.WithoutCancel(r.Context()), b)
}
