package backoffice

import (
	"context"

	"github.com/payhub/payhub/internal/ops"
)

// businessKeys serves GET /api/v1/variables and /api/v1/tasks of Payment Hub EE: a list for each instance that a business key,
// such as a transaction id, leads to.
func businessKeys[T any](a *pheeAPI, read func(context.Context, int64) ([]T, error)) func(*request) (any, error) {
	return func(r *request) (any, error) {
		q, err := r.query("businessKey", "businessKeyType")
		if err != nil {
			return nil, err
		}
		if q.Get("businessKey") == "" {
			return nil, wrong("businessKey is missing: a transaction id, or the caller's own id")
		}
		return each(a, r, q.Get("businessKey"), read)
	}
}

// variablesOf serves GET /api/v1/variables/{transactionId}.
func (a *pheeAPI) variablesOf(r *request) (any, error) {
	if err := r.plain(); err != nil {
		return nil, err
	}
	id, err := r.text("transactionId")
	if err != nil {
		return nil, err
	}
	t, err := a.store.Transfer(r.Context(), id)
	if err != nil {
		return nil, err
	}
	return a.pheeVariables(r.Context(), t.InstanceKey)
}

// each reads something of every payment and request to pay that a reference leads to.
func each[T any](a *pheeAPI, r *request, reference string, read func(context.Context, int64) ([]T, error)) ([][]T, error) {
	all := [][]T{}
	for _, requests := range []bool{false, true} {
		found, err := a.store.Transfers(r.Context(), ops.TransferFilter{Reference: reference, Requests: requests}, ops.Page{})
		if err != nil {
			return nil, err
		}
		for _, t := range found.Items {
			one, err := read(r.Context(), t.InstanceKey)
			if err != nil {
				return nil, err
			}
			all = append(all, one)
		}
	}
	return all, nil
}
