package velocity

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/connect"
	"github.com/payhub/payhub/hub/internal/execution/executor"
	"github.com/payhub/payhub/hub/internal/rules/grant"
	"github.com/payhub/payhub/hub/internal/rules/velocity"
	"github.com/payhub/payhub/internal/payment"
)

// tenantLimits has the limits of the tenants that have any. It makes no call for the others.
type tenantLimits map[string]velocity.Limits

func payerLimits(h *Host) (tenantLimits, error) {
	byTenant := tenantLimits{}
	for _, t := range h.Hub.Tenants {
		if len(t.PayerLimits) == 0 {
			continue
		}
		zone, err := time.LoadLocation(cmp.Or(t.Reconciliation.TimeZone, t.AccountSystem.TimeZone))
		if err != nil {
			return nil, connect.TenantFailure(t.ID, err)
		}
		limits := velocity.Limits{Engine: h.Client, Zone: zone, Heads: &velocity.Heads{}}
		for i, written := range t.PayerLimits {
			limit, err := payerLimit(written, h.Engine.Idempotency.Retention)
			if err != nil {
				return nil, connect.TenantFailure(t.ID, fmt.Errorf("payerLimits: limit %d: %w", i+1, err))
			}
			limits.List = append(limits.List, limit)
		}
		byTenant[t.ID] = limits
	}
	return byTenant, nil
}

func (t tenantLimits) claim(ctx context.Context, p *payment.Payment, payer payment.Spender) (*payment.Rejection, error) {
	limits, limited := t[p.Leg(payment.PayerLeg).Tenant]
	if !limited {
		return nil, nil
	}
	return limits.Claim(ctx, p, payer)
}

// freeing makes each return that is booked free its payer's limits.
func (t tenantLimits) freeing(book executor.BookReturn) executor.BookReturn {
	return func(ctx context.Context, p *payment.Payment, r payment.Return) (_ payment.Booking, err error) {
		r.Booking, err = book(ctx, p, r)
		limits, limited := t[p.Leg(payment.PayerLeg).Tenant]
		if err != nil || !limited || r.State != payment.ReturnBooked {
			return r.Booking, err
		}
		return r.Booking, limits.Free(ctx, p, r)
	}
}

func payerLimit(written config.PayerLimit, retention time.Duration) (limit velocity.Limit, err error) {
	limit = velocity.Limit{Period: velocity.Period(written.Period), Count: written.Count, Attribute: written.Attribute, Value: written.Value}
	length, known := velocity.Periods[limit.Period]
	switch {
	case !known:
		return limit, errors.New("period must be hour, day, week or month")
	case retention < length:
		return limit, fmt.Errorf("the period needs an engine.idempotency.retention of at least %s", length)
	case written.Count < 0 || written.Count == 0 && written.Amount == "":
		return limit, errors.New("set count, amount or both, above zero")
	case (written.Attribute == "") != (written.Value == ""):
		return limit, errors.New("set attribute and value together")
	case written.Amount != "":
		amount, err := money.Parse(written.Amount, written.Currency)
		limit.Minor, limit.Currency = amount.Minor, amount.Currency
		return limit, err
	case written.Currency != "":
		limit.Currency, err = money.ParseCurrency(written.Currency)
	}
	return limit, err
}

// listedAttributes returns the lookup of [AccountAttributes] by a tenant's id.
func listedAttributes(h *Host) func(tenant string) []string {
	names := map[string][]string{}
	for _, t := range h.Hub.Tenants {
		names[t.ID] = AccountAttributes(t)
	}
	return func(tenant string) []string { return names[tenant] }
}

// AccountAttributes lists those that a tenant's hooks, limits and grants read.
func AccountAttributes(t config.Tenant) []string {
	names := slices.Concat(t.AccountAttributes, grant.Attributes(t))
	for _, limit := range t.PayerLimits {
		if limit.Attribute != "" {
			names = append(names, limit.Attribute)
		}
	}
	return names
}
