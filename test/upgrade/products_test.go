//go:build integration || slow

package upgrade

import (
	"github.com/payhub/payhub/internal/payment"
)

// newRules returns the rules with which the hub starts a payment.
func (h *hub) newRules() payment.RulesVersion {
	if format := h.format(); format < payment.CurrentFormat {
		return releasedRules[format]
	}
	return payment.CurrentRules
}
