package ops

import (
	"cmp"
	"context"
	"slices"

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
	// CustomersMayBeOthers is true if the caller has chosen Customers freely, so that they may be another tenant's.
	CustomersMayBeOthers bool
	// Party is the id of the payer or the payee. It may be empty.
	Party string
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
func (s *Store) CallerPayments(ctx context.Context, f CallerFilter, p Page) (List[Transfer], error) {
	if f.Party != "" || f.CustomersMayBeOthers {
		return f.pageOfChosenID(ctx, s, p)
	}
	return s.mergedPage(ctx, transferList, f.parts(), p)
}

// mergedPage returns the newest rows of all parts.
func (s *Store) mergedPage(ctx context.Context, l listing[Transfer], parts []listPart, p Page) (List[Transfer], error) {
	var page List[Transfer]
	more := false
	for _, part := range parts {
		c, err := part(ctx, s)
		if err != nil {
			return page, err
		}
		found, err := list(ctx, s, l, c, p)
		if err != nil {
			return page, err
		}
		page.Items, more = append(page.Items, found.Items...), more || found.Next != ""
	}
	slices.SortFunc(page.Items, newestFirst)
	page.Items = slices.CompactFunc(page.Items, func(a, b Transfer) bool { return a.InstanceKey == b.InstanceKey })
	if more || len(page.Items) > p.limit() {
		page.Items = page.Items[:p.limit()]
		last := page.Items[p.limit()-1]
		page.Next = (&place{values: []any{last.StartedAt, last.InstanceKey}}).cursor()
	}
	return page, nil
}

func newestFirst(a, b Transfer) int {
	return cmp.Or(cmp.Compare(b.StartedAt, a.StartedAt), cmp.Compare(b.InstanceKey, a.InstanceKey))
}

// listPart returns the condition of rows that one index yields in order.
type listPart func(context.Context, *Store) (condition, error)

// parts separates the kinds, because each index begins with the kind. The row of a refund's request has no parties.
func (f CallerFilter) parts() []listPart {
	if len(f.Customers) == 0 {
		return []listPart{f.allOfKind(kindTransfer), f.allOfKind(kindRequest)}
	}
	return []listPart{f.ofCustomers, f.allOfKind(kindRequest)}
}

// allOfKind walks the tenant's two sides, and sorts the payments of which it has only a further leg. If those are many, it reads in
// list order.
func (f CallerFilter) allOfKind(kind string) listPart {
	return func(ctx context.Context, s *Store) (condition, error) {
		filter := f.ofKind(kind)
		keys, areFew, err := nameLookup(legTenantName+f.Tenant).keys(ctx, s)
		if err != nil {
			return condition{}, err
		}
		if areFew {
			var further indexRange
			further.where("instance_key"+s.amongKeys(), keys)
			w := walkOf("started_at", []string{f.Tenant}, "tenant", "payee_tenant")
			w.ranges = slices.Insert(w.ranges, 0, further)
			filter.lookups[len(filter.lookups)-1].walk = w // It is that of withLegAt.
		}
		return filter.plan(ctx, s, "")
	}
}

func (f CallerFilter) ofKind(kind string) *paymentCondition {
	var filter paymentCondition
	filter.where("kind = ?", kind)
	filter.where("state <> ?", string(contract.RequestAccepted))
	if states, differ := requestStatesOf[f.State]; differ && kind == kindRequest {
		filter.inStates(kind, states...)
	} else if f.State != "" {
		filter.inStates(kind, string(f.State))
	}
	for _, name := range f.Names {
		if name != "" {
			filter.named(name)
		}
	}
	if f.Party != "" {
		hasName, args := hasOneOf([]string{f.Party})
		filter.where(hasName, args...)
	}
	filter.withLegAt(f.Tenant)
	filter.within("started_at", f.Started)
	if f.CreatedBy != "" && kind == kindTransfer {
		filter.where(mayBeOfCreator, f.CreatedBy)
	}
	return &filter
}

// ofCustomers walks the payments of a few customers. With many customers or a further filter, it reads all their payments, unless
// those are both many and frequent enough to fill a page in list order.
func (f CallerFilter) ofCustomers(ctx context.Context, s *Store) (condition, error) {
	filter := f.ofKind(kindTransfer)
	names, err := s.namesInUse(ctx, namesOfCustomers(f.Customers))
	if err != nil {
		return condition{}, err
	}
	isOwn, args := hasOneOf(names)
	hasFilter := len(filter.rareStates) > 0 || len(filter.lookups) > 1
	if !hasFilter && len(names) > 0 && len(names) <= mostWalked {
		filter.where(isOwn, args...)
		filter.walk = walkOfCustomers(names, f.Started)
		return filter.condition, nil
	}
	own := lookup{query: s.keysWithNames(), args: []any{nameList(names)}}
	keys, isSelective, err := own.keys(ctx, s)
	if err != nil || isSelective {
		filter.leadByKeys(s.amongKeys(), keys)
		return filter.condition, err
	}
	isFrequent, err := s.areFrequent(ctx, names, frequencySample)
	if err != nil {
		return condition{}, err
	}
	if isFrequent {
		filter.where(isOwn, args...)
	} else {
		filter.leadByKeys(s.amongResults(own.query), own.args...)
	}
	return filter.plan(ctx, s, "")
}

// frequencySample is the number of the newest payments that tell whether a name is frequent.
const frequencySample = 5_000

// areFrequent reports whether several of some newest payments have one of the names.
func (s *Store) areFrequent(ctx context.Context, names []string, sample int) (bool, error) {
	const several = 5
	hasName, args := hasOneOf(names)
	newest := "SELECT instance_key FROM payments WHERE kind = '" + kindTransfer + "' ORDER BY started_at DESC" + limitClause(sample)
	n, err := s.countUpTo(ctx, "SELECT 1 AS one FROM ("+newest+") AS payments WHERE "+hasName, args, several)
	return n == several, err
}

// hasOneOf is the condition that a payment has one of some names.
func hasOneOf(names []string) (text string, args []any) {
	var named condition
	named.among("name", names)
	return "EXISTS (SELECT 1 FROM payment_names AS n" + named.sql() + " AND n.instance_key = payments.instance_key" + eachRow + ")", named.args
}

// withLegAt requires a tenant to be on either side, or to have another leg.
func (c *paymentCondition) withLegAt(tenant string) {
	const further = "SELECT instance_key FROM payment_names WHERE name = ?"
	l := prefixLookup(maxSelective, []string{tenant}, "tenant", "payee_tenant")
	l.query, l.args = l.query+" UNION ALL "+further, append(l.args, legTenantName+tenant)
	c.where("(tenant = ? OR payee_tenant = ? OR EXISTS ("+further+" AND instance_key = payments.instance_key LIMIT 1))", l.args...)
	l.walk = walk{} // That of the two sides lacks the further legs.
	c.lookups = append(c.lookups, l)
}
