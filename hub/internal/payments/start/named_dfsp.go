package start

import (
	"cmp"

	"github.com/payhub/payhub/hub/tenant"
)

// payeeDFSP returns the institution of a payment's payee. Over Mojaloop, a header or a batch's column may name it in place of the
// party. Without it the payment would go wherever the scheme's oracle points.
func payeeDFSP(tenants *tenant.Directory, r Request) string {
	t := r.Terms
	if t.PayeeRail != tenant.SchemeMojaloop || len(t.Legs) > 0 {
		return t.Payee.FSP
	}
	named := compatOf(r.Once.Variables).DestinationFSP
	_, isTenant := tenants.Get(named) // it may be only the default payee, and may have another name in the scheme
	if isTenant || named == tenant.SchemeMojaloop {
		return t.Payee.FSP
	}
	return cmp.Or(t.Payee.FSP, named)
}
