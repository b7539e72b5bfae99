package api

import (
	"time"

	"github.com/payhub/payhub/hub/internal/orders/payroll"
)

// KeyRetention says how long the engine keeps idempotency keys, and so the rows of a batch. A batch must start in the first half of that.
func KeyRetention(d time.Duration) Option {
	return func(a *API) { a.keyRetention = d }
}

// GuardPayrolls rejects a caller's retry of a batch that an operator has prepared; default false.
func GuardPayrolls(on bool) Option { return func(a *API) { a.guardsPayrolls = on } }

// ownBatches supplies the service of an API that is not part of a hub. It makes one for each request, because options and rails may be
// set after [New].
func ownBatches(a *API) func() *payroll.Service {
	slots := payroll.NewSlots()
	return func() *payroll.Service {
		return payroll.New(payroll.Dependencies{
			Engine: a.engine, Orders: a.intake(), Tenants: a.tenants, Rails: a.rails, Archive: a.archive,
			Slots: slots, Now: a.now, Log: a.log, KeyRetention: a.keyRetention, GuardsPayrolls: a.guardsPayrolls,
		})
	}
}
