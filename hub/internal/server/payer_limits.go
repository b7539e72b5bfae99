package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/payments/velocity"
	"github.com/payhub/payhub/hub/internal/server/config"
	"github.com/payhub/payhub/internal/payment"
)

// payerLimits returns the executor's check of the tenants' limits. It makes no call for a tenant without any.
func payerLimits(h *Host) (func(context.Context, *payment.Payment, string) (*payment.Rejection, error), error) {
	byTenant := map[string]velocity.Limits{}
	for _, t := range h.Hub.Tenants {
		if len(t.PayerLimits) == 0 {
			continue
		}
		zone, err := time.LoadLocation(cmp.Or(t.Reconciliation.TimeZone, t.AccountSystem.TimeZone))
		if err != nil {
			return nil, tenantFailure(t.ID, err)
		}
		limits := velocity.Limits{Engine: h.Client, Zone: zone, Heads: &velocity.Heads{}}
		for i, written := range t.PayerLimits {
			limit, err := payerLimit(written, h.Engine.Idempotency.Retention)
			if err != nil {
				return nil, tenantFailure(t.ID, fmt.Errorf("payerLimits: limit %d: %w", i+1, err))
			}
			limits.List = append(limits.List, limit)
		}
		byTenant[t.ID] = limits
	}
	return func(ctx context.Context, p *payment.Payment, account string) (*payment.Rejection, error) {
		limits, limited := byTenant[p.Leg(payment.PayerLeg).Tenant]
		if !limited {
			return nil, nil
		}
		return limits.Claim(ctx, p, account)
	}, nil
}

func payerLimit(written config.PayerLimit, retention time.Duration) (limit velocity.Limit, err error) {
	limit = velocity.Limit{Period: velocity.Period(written.Period), Count: written.Count}
	length, known := velocity.Periods[limit.Period]
	switch {
	case !known:
		return limit, errors.New("period must be hour, day, week or month")
	case retention < length:
		return limit, fmt.Errorf("the period needs an engine.idempotency.retention of at least %s", length)
	case written.Count < 0 || written.Count == 0 && written.Amount == "":
		return limit, errors.New("set count, amount or both, above zero")
	case written.Amount != "":
		amount, err := money.Parse(written.Amount, written.Currency)
		limit.Minor, limit.Currency = amount.Minor, amount.Currency
		return limit, err
	case written.Currency != "":
		limit.Currency, err = money.ParseCurrency(written.Currency)
	}
	return limit, err
}
