package deployed

import (
	"context"
	"slices"

	"github.com/payhub/payhub/flows/contract"
)

var legSteps = []contract.Step{contract.StepFee, contract.StepSplit, contract.StepExchange}

// AddsLegs reports whether any deployed version of a process, or of one that it calls, has a fee, split or exchange task. known is false
// if the store does not say so in time.
func (m *Models) AddsLegs(ctx context.Context, process string) (adds, known bool) {
	if m.store == nil {
		return false, false
	}
	ctx, cancel := context.WithTimeout(ctx, graphTTL)
	defer cancel()
	g, _, err := m.started(ctx, Start{ProcessID: process})
	if err != nil {
		return false, false
	}
	return g.addsLegs(process, map[string]bool{}), true
}

func (g *graph) addsLegs(id string, seen map[string]bool) bool {
	if seen[id] {
		return false
	}
	seen[id] = true
	callAdds := func(called string) bool { return g.addsLegs(called, seen) }
	return slices.ContainsFunc(g.byID[id], func(o *outline) bool { return o.addsLegs || slices.ContainsFunc(o.calls, callAdds) })
}
