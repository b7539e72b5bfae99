package velocity

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/internal/payment"
)

// TenantLimits has the limits of the tenants that have any. It makes no call for the others.
type TenantLimits map[string]Limits

// ReadLimits validates the payerLimits of all tenants. retention is that of the engine's idempotency keys.
func ReadLimits(engine *sdk.Client, tenants []tenant.Tenant, retention time.Duration) (TenantLimits, error) {
	byTenant := TenantLimits{}
	for _, t := range tenants {
		if len(t.PayerLimits) == 0 {
			continue
		}
		zone, err := time.LoadLocation(cmp.Or(t.Reconciliation.TimeZone, t.AccountSystem.TimeZone))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", t.ID, err)
		}
		limits := Limits{Engine: engine, Zone: zone, Heads: &Heads{}}
		for i, written := range t.PayerLimits {
			limit, err := payerLimit(written, retention)
			if err != nil {
				return nil, fmt.Errorf("%s: payerLimits: limit %d: %w", t.ID, i+1, err)
			}
			limits.List = append(limits.List, limit)
		}
		byTenant[t.ID] = limits
	}
	return byTenant, nil
}

// Claim is [Limits.Claim] for the payer's tenant.
func (t TenantLimits) Claim(ctx context.Context, p *payment.Payment, payer payment.Spender) (*payment.Rejection, error) {
	limits, limited := t[p.Leg(payment.PayerLeg).Tenant]
	if !limited {
		return nil, nil
	}
	return limits.Claim(ctx, p, payer)
}

// Free is [Limits.Free] for the payer's tenant.
func (t TenantLimits) Free(ctx context.Context, p *payment.Payment, r payment.Return) error {
	limits, limited := t[p.Leg(payment.PayerLeg).Tenant]
	if !limited {
		return nil
	}
	return limits.Free(ctx, p, r)
}

func payerLimit(written tenant.PayerLimit, retention time.Duration) (limit Limit, err error) {
	limit = Limit{Period: Period(written.Period), Count: written.Count, Attribute: written.Attribute, Value: written.Value}
	length, known := Periods[limit.Period]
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
