package lint

import (
	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/hub/internal/authoring/moneytask"
)

// CheckFixedGrants adds a warning for each start that would pay from a fixed account before the hold. fixed has the names of such grants
// by process.
func CheckFixedGrants(files []File, fixed map[string][]string) {
	var all []*bpmn.Process
	for _, f := range files {
		all = append(all, f.models...)
	}
	find := moneytask.FinderOf(all)
	for i := range files {
		for _, p := range files[i].models {
			files[i].Warnings = append(files[i].Warnings, moneytask.LintFixedGrants(p, fixed[p.ID], find)...)
		}
	}
}
