package lineage

import "github.com/payhub/payhub/internal/payment"

// reservedLessReturned is for a cluster below data format 6. It counts what the rail has returned of each refund as back with the
// payee. Money that came back to suspense is an item of its own, and a refund from several accounts is not divided again.
func (l *Lineage) reservedLessReturned() []payment.Refund {
	all := l.reserved()
	if l.Payment.Leg(payment.PayeeLeg).Role == payment.RoleSuspense {
		return all
	}
	for i, d := range l.Select(Draw.Counts) {
		isFromPayee := d.Parts[payment.PayerLeg] == d.Amount.Minor && d.Parts[payment.PayeeLeg] == d.Amount.Minor
		if d.Kind == Refund && d.Lineage != nil && isFromPayee {
			kept := d.Amount.Minor - payment.Returned(d.Lineage.Payment).Minor
			all[i].Amount.Minor, all[i].Parts = kept, map[string]int64{payment.PayerLeg: kept, payment.PayeeLeg: kept}
		}
	}
	return all
}
