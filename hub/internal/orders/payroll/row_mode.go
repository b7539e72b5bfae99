package payroll

import (
	"maps"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/payment/partyid"
)

// isSchemeMode reports whether a mode is one of Payment Hub EE's two, in any letters.
func isSchemeMode(mode string) bool {
	return slices.Contains(slices.Collect(maps.Values(paymentModes)), strings.ToLower(mode))
}

// checkMode checks the mode of a row that is on no rail. Payment Hub EE's files mix its two modes, and a tenant here pays in one way.
// The other mode is accepted only where that cannot change who is paid: an account number may exist at several institutions.
func (l *rowList) checkMode(v *violations, names *rowFields, f rowFields, payee contract.Party) {
	mode, own := strings.ToLower(f.Mode), paymentModes[l.owner.Scheme]
	unambiguous := f.PayeeFSP != "" || partyid.IsGlobal(payee)
	switch {
	case mode == "", mode == own:
	case !isSchemeMode(mode):
		v.add(intake.Malformed, names.Mode, "must be %s, or empty: that is how this tenant pays", own)
	case unambiguous:
		l.warn("rows with the mode " + mode + " are paid like the others, because this tenant pays by " + own)
	default:
		v.add(intake.Missing, names.PayeeFSP, "is missing: this tenant pays by %s, so a row with the mode %s needs it", own, mode)
	}
}
