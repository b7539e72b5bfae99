package lint

import (
	"fmt"
	"slices"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/flows"
)

// CheckPins adds a warning for each dependency of a pinned flow that a deployment would change in spite of the pin. pinned has the ids of
// those flows.
func CheckPins(files []File, pinned []string) {
	processes, fileOf := map[string]*bpmn.Process{}, map[string]*File{}
	for i := range files {
		for _, p := range files[i].models {
			processes[p.ID], fileOf[p.ID] = p, &files[i]
		}
	}
	seen := map[string]bool{}
	for open := slices.Sorted(slices.Values(pinned)); len(open) > 0; open = open[1:] {
		p := processes[open[0]]
		if p == nil || seen[p.ID] {
			continue
		}
		seen[p.ID] = true
		for _, e := range p.Elements {
			for _, d := range e.Dependencies() {
				if !isOwn(d) {
					continue
				}
				if d.Kind == bpmn.KindProcess {
					open = append(open, d.ID)
				}
				if d.Binding == bpmn.BindingLatest {
					fileOf[p.ID].Warnings = append(fileOf[p.ID].Warnings, fmt.Sprintf("process %s: element %s: its %s is bound to latest, "+
						`so a deployment changes a pinned flow: set bindingType="deployment"`, p.ID, e.ID, d.Kind))
				}
			}
		}
	}
}

// isOwn is false for a call that runs a built-in flow, or may run one. Those are not in a user's deployment.
func isOwn(d bpmn.Dependency) bool {
	_, builtIn := flows.Find(d.ID)
	return d.Kind != bpmn.KindProcess || d.ID != "" && !builtIn
}
