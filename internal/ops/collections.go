package ops

import (
	"context"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// collectionName is the name by which all collections of /channel are found. No id has a control character.
const collectionName = "\x1fcollection"

func (f *facts) collectionNames() []string {
	p := f.Payment
	isOnRail := p != nil && p.Terms.Kind == payment.KindCollection && p.Terms.Entrance == contract.EntranceChannel
	if isOnRail || f.Labels.Collection || f.Imported != nil { // An imported payment may have been either.
		return []string{collectionName}
	}
	return nil
}

// TransfersAndCollections is [Store.Transfers], except that a filter for requests also finds the collections of /channel.
func (s *Store) TransfersAndCollections(ctx context.Context, f TransferFilter, p Page) (List[Transfer], error) {
	f.andCollections = f.Requests
	return s.listTransfers(ctx, f, "", p)
}

// requestsOrCollections requires a request, or a collection of /channel, in one of some states if any is given.
func (c *paymentCondition) requestsOrCollections(states []string, started Period) {
	c.where(`(kind = ? OR EXISTS (SELECT 1 FROM payment_names AS n WHERE n.name = ? AND n.instance_key = payments.instance_key LIMIT 1))`,
		kindRequest, collectionName)
	c.among("state", states)

	requests := "SELECT instance_key FROM payments WHERE kind = ? ORDER BY started_at" + limitClause(maxSelective+1)
	collections := nameLookup(collectionName)
	l := lookup{query: "SELECT * FROM (" + requests + ") AS requests", args: []any{kindRequest}}
	l.add(lookup{query: "SELECT * FROM (" + collections.query + limitClause(maxSelective+1) + ") AS collections", args: collections.args})
	var ofRequests indexRange
	ofRequests.equal("kind", kindRequest)
	l.walk = walkOfCustomers([]string{collectionName}, started)
	l.walk.ranges = append(l.walk.ranges, ofRequests)
	c.lookups = append(c.lookups, l)
}
