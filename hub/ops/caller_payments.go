package ops

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
)

// CallerFilter narrows the rows from which a caller's list is made. It may let more through than the caller may see.
type CallerFilter struct {
	// Tenant is on either side, or has another leg.
	Tenant string
	State  contract.State
	// Names are ids and references that a payment must all have. Empty ones are ignored.
	Names []string
	// Customers are ids of parties or accounts. Unless the list is empty, a payment must mention one.
	Customers []string
	// CreatedBy is the key or the user that has ordered a payment.
	CreatedBy string
	Started   Period
}

// requestStatesOf has the states of the requests that callers see as payments in a state.
var requestStatesOf = map[contract.State][]string{
	contract.Received: {string(contract.RequestReceived), string(contract.RequestPending)},
	contract.Aborted:  {string(contract.RequestRejected)},
}

// CallerPayments lists payments together with the refunds and requests to pay that have led to none, newest first.
func CallerPayments(ctx context.Context, s *Store, f CallerFilter, p Page) (List[Transfer], error) {
	// Each index begins with the kind, so one query for both kinds would sort the whole table.
	var page List[Transfer]
	more := false
	for _, kind := range []string{kindTransfer, kindRequest} {
		part, err := f.list(ctx, s, kind, p)
		if err != nil {
			return page, err
		}
		page.Items, more = append(page.Items, part.Items...), more || part.Next != ""
	}
	slices.SortFunc(page.Items, func(a, b Transfer) int {
		return cmp.Or(cmp.Compare(b.StartedAt, a.StartedAt), cmp.Compare(b.InstanceKey, a.InstanceKey))
	})
	if more || len(page.Items) > p.limit() {
		page.Items = page.Items[:p.limit()]
		last := page.Items[p.limit()-1]
		page.Next = (&place{values: []any{last.StartedAt, last.InstanceKey}}).cursor()
	}
	return page, nil
}

func (f CallerFilter) list(ctx context.Context, s *Store, kind string, p Page) (List[Transfer], error) {
	var filter paymentCondition
	filter.where("kind = ?", kind)
	filter.where("state <> ?", string(contract.RequestAccepted))
	if states, differ := requestStatesOf[f.State]; differ && kind == kindRequest {
		filter.among("state", states)
	} else if f.State != "" {
		filter.equal("state", string(f.State))
	}
	for _, name := range f.Names {
		if name != "" {
			filter.named(name)
		}
	}
	filter.withLegAt(f.Tenant)
	filter.within("started_at", f.Started)
	if f.CreatedBy != "" && kind == kindTransfer {
		filter.where("(created_by = ? OR "+legacyPaymentCreator+")", f.CreatedBy, legacyCreatorPattern(f.CreatedBy))
	}
	if len(f.Customers) > 0 && kind == kindTransfer { // the row of a refund's request has no parties
		var args []any
		for _, id := range f.Customers {
			quoted, _ := json.Marshal(id) // a string always has a JSON form
			args = append(args, "%"+likeText(string(quoted[1:]))+"%")
		}
		filter.where("(1 = 0"+strings.Repeat(" OR facts LIKE ? ESCAPE '!'", len(f.Customers))+")", args...)
	}
	c, err := filter.plan(ctx, s)
	if err != nil {
		return List[Transfer]{}, err
	}
	return list(ctx, s, transferList, c, p)
}

// withLegAt requires a tenant to be on either side, or to have another leg.
func (c *paymentCondition) withLegAt(tenant string) {
	const further = "SELECT instance_key FROM payment_names WHERE name = ?"
	l := prefixLookup([]string{tenant}, "tenant", "payee_tenant")
	l.query, l.args = l.query+" UNION ALL "+further, append(l.args, legTenantName+tenant)
	c.where("(tenant = ? OR payee_tenant = ? OR EXISTS ("+further+" AND instance_key = payments.instance_key LIMIT 1))", l.args...)
	c.lookups = append(c.lookups, l)
}
