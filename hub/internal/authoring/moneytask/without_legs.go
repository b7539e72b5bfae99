package moneytask

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
)

// replacements are the money tasks that take the place of the jobs of a flow without legs.
var replacements = map[string]contract.Step{
	contract.JobHold:    contract.StepReserve,
	contract.JobCredit:  contract.StepDeliver,
	contract.JobBook:    contract.StepBook,
	contract.JobRelease: contract.StepRelease,
	contract.JobReverse: contract.StepRelease,
}

// WithoutLegs warns of each process in a file that moves money with ams.* jobs. It has nothing to say about an unchanged built-in flow,
// or a file that is no valid process model.
func WithoutLegs(name string, content []byte) (found []string) {
	model, err := bpmn.Read(name, content)
	if err != nil {
		return nil
	}
	for _, p := range model.Processes {
		if flow, ok := flows.Find(p.ID); ok && bytes.Equal(flow.BPMN(), content) {
			continue
		}
		if hints := replacementsIn(p); len(hints) > 0 {
			found = append(found, fmt.Sprintf("process %s: it has no legs, so a mistake in it can lose money: replace %s",
				p.ID, strings.Join(hints, ", ")))
		}
	}
	return found
}

func replacementsIn(p *bpmn.Process) (hints []string) {
	for _, e := range p.Elements {
		if e.Task == nil || e.Task.Type == nil || !e.Task.Type.IsStatic() {
			continue
		}
		job, _ := e.Task.Type.Static().AsString()
		if step, movesMoney := replacements[job]; movesMoney {
			hints = append(hints, fmt.Sprintf("%s with %s", job, step))
		}
	}
	slices.Sort(hints)
	return slices.Compact(hints)
}
