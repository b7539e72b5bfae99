package backoffice

import (
	"errors"

	"github.com/payhub/payhub/internal/ops"
)

// paymentOfInstance serves GET /api/v1/instances/{key}/payment: the payment that an instance runs or was called for, if there is one.
func (a *instanceAPI) paymentOfInstance(r *request) (any, error) {
	if err := r.plain(); err != nil {
		return nil, err
	}
	key, err := r.key("key", "a process instance")
	if err != nil {
		return nil, err
	}
	var body struct {
		Payment *ops.Transfer `json:"payment,omitempty"`
	}
	t, err := ops.NewPaymentRecords(a.store).OfInstance(r.Context(), key)
	if errors.Is(err, ops.ErrNotFound) {
		return body, nil
	}
	if err != nil {
		return nil, err
	}
	body.Payment = &t
	return body, addSequels(r.Context(), a.store, &t)
}
