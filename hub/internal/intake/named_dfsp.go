package intake

import (
	"cmp"

	"github.com/payhub/payhub/hub/tenant"
)

// payeeDFSP returns the institution of a payment's payee. Over Mojaloop, a header or a batch's column may name it in place of the
// party. Without it the payment would go wherever the scheme's oracle points.
func payeeDFSP(s *Starter, r Request) string {
	t := r.Terms
	if t.PayeeRail != tenant.SchemeMojaloop || len(t.Legs) > 0 {
		return t.Payee.FSP
	}
	named := r.Counterparty
	owner, _ := s.tenants.Get(t.Owner())
	_, isTenant := s.tenants.Get(named)
	onlyTheDefault := isTenant && named == owner.DefaultPayee && !r.NamesDFSP
	if onlyTheDefault || named == tenant.SchemeMojaloop {
		return t.Payee.FSP
	}
	return cmp.Or(t.Payee.FSP, s.SchemeNames[named], named)
}
