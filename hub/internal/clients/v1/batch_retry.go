package v1

import (
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/clients/v1/rest"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/payment/public"
)

// retryRequest is the body of POST /v1/batches/{id}/retry.
type retryRequest struct {
	Rows []struct {
		Row float64      `json:"row"` // JSON Schema takes 2.0 for an integer
		To  public.Party `json:"to"`
	} `json:"rows"`
}

func (b retryRequest) corrections() (all []batch.Correction) {
	for _, row := range b.Rows {
		to := row.To
		all = append(all, batch.Correction{
			Row: int(row.Row), PayeeType: to.Type, PayeeID: to.ID, PayeeFSP: to.Institution, PayeeName: to.Name, BankCode: to.BankCode,
			Address: to.Address,
		})
	}
	return all
}

// retry pays failed rows again, as a new batch.
func (h batches) retry(r *rest.Request) (rest.Response, error) {
	var body retryRequest
	if err := r.Decode("RetryRequest", &body); err != nil {
		return rest.Response{}, err
	}
	e, err := envelopeOf(r, body)
	if err != nil {
		return rest.Response{}, err
	}
	original, err := h.submitted(r, r.PathValue("id"))
	if err != nil {
		return rest.Response{}, err
	}
	order := contract.BatchOrder{CorrelationID: e.Key, CreatedBy: e.CreatedBy}
	request := batch.Retry{Tenant: r.Tenant.ID, Of: original.ID, Rows: body.corrections(), Order: order}
	retried, err := h.Batches.Retry(r.Context(), request, r.Viewer.Accounts...)
	if err != nil {
		return rest.Response{}, retryProblem(r.Context(), err)
	}
	auth.NoteEffect(r.Context(), "batch %s retries rows of the batch %s", retried.ID, original.ID)
	b, err := h.read(r, retried.ID)
	b.HeldBatch = retried.HeldID
	return created("/v1/batches/"+retried.ID, !retried.Created, b), err
}
