// Package amslint warns of the flows without legs, which move money with ams.* jobs, and names the money tasks that replace those.
package amslint

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/authoring/moneytask"
)

// replacements are the money tasks that take the place of the jobs of a flow without legs.
var replacements = map[string]contract.Step{
	contract.JobHold:    contract.StepReserve,
	contract.JobCredit:  contract.StepDeliver,
	contract.JobBook:    contract.StepBook,
	contract.JobRelease: contract.StepRelease,
	contract.JobReverse: contract.StepRelease,
}

// Warnings returns for each file the warnings about its processes that move money with ams.* jobs. It passes over an unchanged
// built-in flow, a file that is no valid process model, and every part of a flow with money tasks, whose ams.* jobs lint reports.
func Warnings(files []sdk.Resource) [][]string {
	inFile := make([][]*bpmn.Process, len(files))
	for i, file := range files {
		if model, err := bpmn.Read(file.Name, file.Content); err == nil {
			inFile[i] = model.Processes
		}
	}
	withLegs := moneytask.PartsOfFlows(slices.Concat(inFile...))
	found := make([][]string, len(files))
	for i, file := range files {
		for _, p := range inFile[i] {
			flow, isBuiltIn := flows.Find(p.ID)
			if withLegs[p] || isBuiltIn && bytes.Equal(flow.BPMN(), file.Content) {
				continue
			}
			if hints := replacementsIn(p); len(hints) > 0 {
				found[i] = append(found[i], fmt.Sprintf("process %s: it has no legs, so a mistake in it can lose money: replace %s",
					p.ID, strings.Join(hints, ", ")))
			}
		}
	}
	return found
}

func replacementsIn(p *bpmn.Process) (hints []string) {
	for _, e := range p.Elements {
		job := string(moneytask.StepOf(e))
		if step, movesMoney := replacements[job]; movesMoney {
			hints = append(hints, fmt.Sprintf("%s with %s", job, step))
		}
	}
	slices.Sort(hints)
	return slices.Compact(hints)
}
