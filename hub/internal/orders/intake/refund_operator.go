package intake

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// Refund is [Service.SubmitRefund] for an operator's action, and returns the refund's id. It implements operations.Refunds.
func (s *Service) Refund(ctx context.Context, tenantID, key string, o RefundOrder) (string, error) {
	caller, known := s.Tenants.Get(tenantID)
	if !known {
		return "", &UnsupportedError{Reason: "the institution that was paid is not a tenant of this hub: only it can refund the payment"}
	}
	content, err := json.Marshal(map[string]any{"amount": o.Amount, "reason": o.Reason})
	if err != nil {
		return "", err
	}
	o.Envelope = Envelope{Tenant: caller, Key: key, Content: content, CreatedBy: auth.Origin(ctx), Entrance: contract.EntranceOperator}
	o.byOperator = true
	accepted, err := s.SubmitRefund(ctx, o)
	if err != nil {
		return "", err
	}
	return accepted.Key.Key, nil
}

// RefundFromHolder is [Service.Refund] with the money of a later holder. After any error but a [ConflictError] the money may be
// reserved, so the call must be repeated.
func (s *Service) RefundFromHolder(ctx context.Context, tenantID, original, key string, r lineage.Request, reason string) (string, error) {
	o := RefundOrder{Of: original, Amount: new(payment.Wire(r.Amount)), Reason: reason, fromHolder: r}
	return s.Refund(ctx, tenantID, key, o)
}

// reserveFromHolder reserves before the refund's flow starts. The flow finds that reservation, and so cannot name a holder itself.
func (o RefundOrder) reserveFromHolder(ctx context.Context, book *refund.Book, id string) error {
	wanted := o.fromHolder
	wanted.ID, wanted.TransferID = id, refund.TransferID(o.Tenant.ID, id)
	_, rejection, err := book.Reserve(ctx, wanted)
	if err == nil && rejection != nil {
		return &ConflictError{Field: "holder", Reason: rejection.Reason}
	}
	return err
}

// RefundOf returns a tenant's latest refund of a payment that has moved money or may yet; sdk.ErrNotFound if there is none.
func (s *Service) RefundOf(ctx context.Context, tenantID, original string) (string, contract.Status, error) {
	standing, err := s.Refunder.Standing(ctx, s, tenantID, original)
	if len(standing) == 0 {
		return "", contract.Status{}, cmp.Or(err, sdk.ErrNotFound)
	}
	latest := standing[len(standing)-1]
	return latest.ID, latest.Status, err
}

// RefundStatus returns the status of a tenant's refund; sdk.ErrNotFound if there is none.
func (s *Service) RefundStatus(ctx context.Context, tenantID, id string) (contract.Status, error) {
	seen, err := s.Look(ctx, sdk.OnceKey{Tenant: tenantID, API: journal.APIRefund, Key: id})
	return seen.Status, err
}

// EqualRefund returns the id of a payment's latest refund that may have moved an amount, or "".
func (s *Service) EqualRefund(ctx context.Context, tenantID, original string, amount money.Amount) (string, error) {
	standing, err := s.Refunder.Standing(ctx, s, tenantID, original)
	for _, r := range slices.Backward(standing) {
		if r.Amount == (contract.Amount{}) || r.Amount == payment.Wire(amount) {
			return r.ID, err
		}
	}
	return "", err
}
