//go:build (integration || slow) && linux && amd64

package crash

import (
	"math/rand/v2"

	"github.com/payhub/payhub/internal/sim"
)

// drawFaults makes account systems whose answers get lost, fail, come late and come twice.
func drawFaults(dice *rand.Rand) (faults []sim.Fault) {
	for _, operation := range []string{"hold", "credit", "book", "release"} {
		faults = append(faults,
			sim.Fault{Kind: "answer-lost-after-commit", Target: "*/" + operation, Share: 0.10, Seed: dice.Uint64()},
			sim.Fault{Kind: "duplicate-answer", Target: "*/" + operation, Share: 0.10, Seed: dice.Uint64()},
			sim.Fault{Kind: "error-5xx", Target: "*/" + operation, Share: 0.05, Seed: dice.Uint64()},
			sim.Fault{Kind: "stall", Target: "*/" + operation, Share: 0.05, Seed: dice.Uint64(), Delay: "400ms"})
	}
	return append(faults, sim.Fault{Kind: "error-5xx", Target: "*/*", Share: 0.02, Seed: dice.Uint64()})
}
