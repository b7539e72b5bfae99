package fineract

import (
	"cmp"
	"context"
	"encoding/json"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment/admitted"
)

// The keys of Options.PaymentTypes that are not the id of a rail or tenant.
const (
	// Default is for a counterparty that has no entry of its own.
	Default = "default"
	// Internal is for a payment between two accounts of the tenant.
	Internal = admitted.Internal
)

// route is what the lookup of a leg has decided. The payment's journal keeps it. The interoperation API and the savings API do not
// recognise each other's repeats, so a change of the settings must not move a leg from one to the other.
type route struct {
	// PaymentType is zero for the interoperation API. Clearing is the ledger account that the payment type is mapped to.
	PaymentType int64 `json:"type,omitempty"`
	Clearing    int64 `json:"clearing,omitempty"`
	// Day is the business date of the lookup, if it could be read. No posting of the leg is dated earlier.
	Day string `json:"day,omitempty"`
	// Account has been validated for the leg's amount. ID is Fineract's id of it.
	Account   ams.Account `json:"account,omitempty"`
	ID        int64       `json:"id,omitempty"`
	Overdraft bool        `json:"overdraft,omitempty"`
	// Free is true if the quote relies on a free withdrawal.
	Free bool `json:"free,omitempty"`
}

// newRoute applies the settings for a counterparty.
func (c *core) newRoute(counterparty string) route {
	if _, own := c.options.PaymentTypes[counterparty]; !own {
		counterparty = Default
	}
	return route{PaymentType: c.options.PaymentTypes[counterparty], Clearing: c.options.ClearingAccounts[counterparty]}
}

// plannedRoute is the route that a lookup starts from. Outside a payment with legs it is the interoperation API, with the default
// clearing account for the general ledger.
func (c *core) plannedRoute(ctx context.Context) route {
	call, legs := admitted.CallOf(ctx)
	if !legs {
		return route{Clearing: c.options.ClearingAccounts[Default]}
	}
	return c.newRoute(call.Counterparty)
}

// keepRoute hands a route to the payment that is looking up a leg.
func keepRoute(ctx context.Context, r route) {
	if call, legs := admitted.CallOf(ctx); legs && r != (route{}) {
		text, _ := json.Marshal(r) // numbers and strings only
		call.Route = string(text)
	}
}

// keepAccount is keepRoute for an account that has been validated. template is where the business date is read.
func (c *core) keepAccount(ctx context.Context, account ams.Account, id int64, q quoted, template string) {
	if _, legs := admitted.CallOf(ctx); !legs {
		return
	}
	r := c.plannedRoute(ctx)
	r.Account, r.ID, r.Overdraft, r.Free = account, id, q.Overdraft, q.Free
	if today, err := c.businessDate(ctx, template); err == nil { // without it, a search reads further back
		r.Day = today.Format(time.DateOnly)
	}
	keepRoute(ctx, r)
}

// route returns the route of a move on one of its accounts. A suspense account has the route of the leg that was diverted to it.
func (c *core) route(ctx context.Context, m guard.Move, account ams.Account) (found route) {
	if op, _ := admitted.From(ctx); m.Admitted {
		for _, text := range op.Routes {
			var r route
			if json.Unmarshal([]byte(text), &r) != nil {
				continue // the lookup has kept none
			}
			if op.Restored {
				r.Day = ""
			}
			found = route{PaymentType: r.PaymentType, Clearing: r.Clearing, Day: r.Day}
			if r.Account == account {
				found = r
				break
			}
		}
	}
	if m.Operation == ams.OperationTransfer && found.PaymentType == 0 {
		internal := c.newRoute(Internal)
		found.PaymentType, found.Clearing = internal.PaymentType, cmp.Or(found.Clearing, internal.Clearing)
	}
	if !m.Admitted && found.Clearing == 0 {
		found.Clearing = c.options.ClearingAccounts[Default]
	}
	return found
}

// earliest is the first day on which a posting of the leg can be dated; zero if that is not known. An operator may set the business
// date back, so it has a margin.
func (r route) earliest() time.Time {
	day, err := time.Parse(time.DateOnly, r.Day)
	if err != nil {
		return time.Time{}
	}
	return day.AddDate(0, 0, -1)
}

// resolve validates a savings account that the lookup has not, and adds it to the route.
func (c *core) resolve(ctx context.Context, r route, account ams.Account, amount money.Amount) ams.Outcome[route] {
	if r.ID != 0 {
		return ams.Done(r)
	}
	return then(c.storing(ctx, account, amount), func(s savings) ams.Outcome[route] {
		r.Account, r.ID, r.Overdraft = account, s.ID, s.Overdraft
		return ams.Done(r)
	})
}
