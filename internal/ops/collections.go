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
	if isOnRail || f.Labels.Collection {
		return []string{collectionName}
	}
	return nil
}

// TransfersAndCollections is [Store.Transfers], except that a filter for requests also finds the collections of /channel.
func (s *Store) TransfersAndCollections(ctx context.Context, f TransferFilter, p Page) (List[Transfer], error) {
	return s.listTransfers(ctx, PaymentFilter{TransferFilter: f, andCollections: f.Requests}, "", p)
}

// requestsOrCollections requires a request, or a collection of /channel, in one of some states if any is given.
func (c *paymentCondition) requestsOrCollections(states []string) {
	c.where(`(kind = ? OR EXISTS (SELECT 1 FROM payment_names AS n WHERE n.name = ? AND n.instance_key = payments.instance_key LIMIT 1))`,
		kindRequest, collectionName)
	c.among("state", states)
}
