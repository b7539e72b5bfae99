package v1

import (
	"time"

	"github.com/payhub/payhub/hub/batch"
	"github.com/payhub/payhub/hub/internal/v1/rest"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/public"
)

// PaymentRequest is the body of POST /v1/payments.
type PaymentRequest struct {
	public.Order
	Confirm bool `json:"confirm,omitempty"`
}

// RefundRequest is the body of POST /v1/payments/{id}/refunds.
type RefundRequest struct {
	Amount      string            `json:"amount,omitempty"`
	ReturnFees  bool              `json:"returnFees,omitempty"`
	Description string            `json:"description,omitempty"`
	Reference   string            `json:"reference,omitempty"`
	Metadata    map[string]string `json:"metadata,omitempty"`
}

// BatchRequest is the body of POST /v1/batches.
type BatchRequest struct {
	Payments  []public.Order `json:"payments"`
	Purpose   string         `json:"purpose"`
	ExecuteAt time.Time      `json:"executeAt"`
}

// Pulls reports whether the money comes from outside a tenant, which makes the order a collection or a request to pay.
func (o PaymentRequest) Pulls(tenant string) bool {
	return o.From.Institution != "" && o.From.Institution != tenant
}

// Instruction returns the instruction of the order.
func (o PaymentRequest) Instruction() payment.Instruction {
	profile := func(p public.Party) payment.Profile {
		return payment.Profile{Name: p.Name, BankCode: p.BankCode, Attributes: p.Attributes}
	}
	return payment.Instruction{
		From: profile(o.From), To: profile(o.To), Description: o.Description, Purpose: o.Purpose, Attributes: o.Attributes,
		ExecuteAt: Millis(o.ExecuteAt), ExpiresAt: Millis(o.ExpiresAt), Labels: payment.Labels{Reference: o.Reference, Metadata: o.Metadata},
	}
}

// Millis returns a time in Unix milliseconds. Only an absent time is 0.
func Millis(t time.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return max(1, t.UnixMilli())
}

// validate checks what the schema cannot say, and that the caller may use the account.
func (o PaymentRequest) validate(r *rest.Request, now time.Time) error {
	own, field := o.From, "from"
	if o.Pulls(r.Tenant.ID) {
		own, field = o.To, "to"
	}
	switch {
	case own.Institution != "" && own.Institution != r.Tenant.ID:
		return rest.Invalid("to.institution", "or from.institution must be the caller's tenant, %s", r.Tenant.ID)
	case o.Confirm && !o.ExecuteAt.IsZero():
		return rest.Invalid("confirm", "cannot go with executeAt, because a scheduled payment is quoted when it is due")
	case !o.ExpiresAt.IsZero() && !o.ExpiresAt.After(o.ExecuteAt):
		return rest.Invalid("expiresAt", "must be after executeAt")
	case o.ExecuteAt.After(now.Add(batch.MaxDelay)):
		return rest.Invalid("executeAt", "must be at most %d days ahead", batch.MaxDelay/(24*time.Hour))
	case o.ExpiresAt.UTC().Year() > 9999:
		return rest.Invalid("expiresAt", "must be before the year 10000")
	}
	return checkAccount(r, field, own)
}

func checkAccount(r *rest.Request, field string, party public.Party) error {
	if !r.Viewer.Covers(party.Identifier()) {
		return rest.Errorf(rest.Forbidden, "%s is not one of the accounts that this key is limited to", field)
	}
	return nil
}
