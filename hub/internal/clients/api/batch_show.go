package api

import (
	"errors"
	"net/http"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/hub/internal/orders/batch"
)

// showBatch serves GET /batch/Summary/{batchId}, the path that the answer to a batch names. It is read at the leader of the log that
// the batch was written to, so that after a 202 it is never 404.
func (a *API) showBatch(r *http.Request) reply {
	caller, p := a.caller(r)
	if p != nil {
		return refuse(p)
	}
	id := r.PathValue("batchId")
	if len(id) != 36 || !printable(id, 36) {
		return refuse(noBatch())
	}
	summary, err := batch.Find(r.Context(), a.engine, a.batchNow, caller.ID, id)
	switch {
	case errors.Is(err, sdk.ErrNotFound):
		return refuse(noBatch())
	case err != nil:
		return refuse(engineProblem(r.Context(), err, flows.Batch))
	}
	return ok(summary)
}

func noBatch() *Problem {
	return problem(http.StatusNotFound, codeIDNotFound, "this tenant has no such batch")
}
