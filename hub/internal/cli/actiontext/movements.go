package actiontext

import (
	"cmp"
	"fmt"

	"github.com/payhub/payhub/flows/contract"
)

// Movements returns a line for each movement of an effect. Its sentence names no account, and may give only a count.
func Movements(e contract.ActionEffect) (lines []string) {
	for _, m := range e.Movements {
		lines = append(lines, oneLine(fmt.Sprintf("moves: %s %s from %s to %s", m.Amount.Value, m.Amount.Currency, party(m.From), party(m.To))))
	}
	return lines
}

func party(p contract.EffectParty) string {
	name := cmp.Or(p.Account, p.Role, "others")
	if place := cmp.Or(p.Rail, p.Tenant); place != "" {
		return name + " at " + place
	}
	return name
}
