package payment

import (
	"cmp"

	"github.com/payhub/payhub/flows/contract"
)

// OriginFor returns the origin as a tenant's flow or hook may see it. It is the zero value unless the payment is kept under that tenant,
// and was ordered there. A request to pay is ordered at its payee's tenant, and paid under its payer's.
func OriginFor(t Terms, tenant string) contract.PaymentOrigin {
	isOrderedElsewhere := t.Kind == KindRequest && t.PayeeTenant != tenant
	if tenant != t.Owner() || isOrderedElsewhere {
		return contract.PaymentOrigin{}
	}
	origin := contract.PaymentOrigin{
		Entrance: t.Entrance, Caller: t.CreatedBy, BatchID: t.BatchID, ParentID: cmp.Or(t.ParentID(), t.RepeatOf.TransactionID),
	}
	if t.Start != nil {
		origin.StartName = t.Start.Name
	}
	return origin
}
