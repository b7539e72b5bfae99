package reconcile

import (
	"slices"
	"strings"

	"github.com/payhub/payhub/internal/payment/rowmatch"
)

// withCapitals adds the keys under which releases up to data format 6 have stored the rows that have a short reference in capitals.
func withCapitals(names []string) []string {
	all := slices.Clip(names)
	for _, name := range names {
		if rowmatch.Identify(rowmatch.Row{References: []string{name}}).Operation != "" {
			all = append(all, strings.ToUpper(name))
		}
	}
	return all
}
