package intake

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// ForeignKeys finds the payments that another system has made for this hub's callers. Their ids do not derive from the callers' keys.
type ForeignKeys interface {
	// Find returns sdk.ErrNotFound if there is none.
	Find(ctx context.Context, tenant, key string) (*payment.Payment, error)
}

// FindForeign is [ForeignKeys.Find].
func (s *Service) FindForeign(ctx context.Context, tenant, key string) (*payment.Payment, error) {
	if s.Foreign == nil {
		return nil, sdk.ErrNotFound
	}
	return s.Foreign.Find(ctx, tenant, key)
}

// checkNotForeign rejects the repeat of a request that another system has accepted. Its body and its route are unknown, so any counts.
func (s *Service) checkNotForeign(ctx context.Context, e Envelope) error {
	earlier, err := s.FindForeign(ctx, e.Tenant.ID, e.Key)
	if errors.Is(err, sdk.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	id := earlier.Terms.TransactionID
	reason := "Transaction already Exists: Payment Hub EE has used this key for the payment " + id
	return &ConflictError{Reason: reason, ID: id, Cause: sdk.ErrKeyReused}
}

// unlessForeign returns the start of a batch's row. If another system may have paid its request id, that is the start of a record which
// ends at once as ABORTED.
func (s *Service) unlessForeign(ctx context.Context, r Request, requestID string) (Request, error) {
	earlier, err := s.FindForeign(ctx, r.Once.Tenant, requestID)
	if errors.Is(err, sdk.ErrNotFound) || err == nil && earlier.Status().State == contract.Aborted {
		return r, nil
	}
	if err != nil {
		return r, err
	}
	var variables map[string]json.RawMessage
	text, _ := json.Marshal(r.Once.Variables) // It has only strings, numbers and what was read as JSON.
	if err := json.Unmarshal(text, &variables); err != nil {
		return r, err
	}
	variables[contract.VarQuote], err = json.Marshal(contract.Result{
		Outcome: contract.Rejected, Source: contract.SourceHook, Code: payment.CodeCancelled,
		Reason: "Payment Hub EE has used its request_id for the payment " + earlier.Terms.TransactionID,
	})
	record := sdk.Once{OnceKey: r.Once.OnceKey, BodyHash: r.Once.BodyHash, ProcessID: flows.PaymentRecord, Variables: variables}
	return Request{Once: record}, err
}
