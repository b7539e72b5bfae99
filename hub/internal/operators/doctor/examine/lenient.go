package examine

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/doctor"
	"github.com/payhub/payhub/internal/ops"
)

// lenientFlows names each flow and agreement that new payments run in a version from before data format 10.
func (x Node) lenientFlows(ctx context.Context) (findings []doctor.Finding) {
	if x.Store == nil {
		return nil
	}
	var bound [][2]string // the process and its pin
	for _, t := range x.Hub.Tenants {
		for _, purpose := range t.BoundPurposes() {
			flow, _ := t.FlowFor(purpose)
			bound = append(bound, [2]string{flow, t.Pins()[flow]})
		}
		for _, g := range t.Grants {
			if g.IsOfAgreement() {
				bound = append(bound, [2]string{g.Process, ""})
			}
		}
	}
	for i, b := range bound {
		if b[0] == "" || slices.Contains(bound[:i], b) {
			continue
		}
		finding := doctor.Finding{Check: "lenient-flows", Level: doctor.Warning}
		switch d, err := x.boundVersion(ctx, b[0], b[1]); {
		case err != nil:
			finding.Problem, finding.Fix = "This could not be checked: "+err.Error()+".", "Fix the cause, and check again."
			return append(findings, finding)
		case d != nil && !d.MayBeStrict && hasOwnMoneyTasks(*d):
			finding.Problem = fmt.Sprintf("Version %d of %s is not strict, so a misspelt name in it reads as null.", d.Version, d.ProcessID)
			finding.Fix = "Run its scenarios, raise the data format, and deploy a changed version."
			findings = append(findings, finding)
		}
	}
	return findings
}

// boundVersion returns the version that a pin names, or the latest one, with its model; nil if there is none.
func (x Node) boundVersion(ctx context.Context, process, pin string) (*ops.Definition, error) {
	filter := ops.DefinitionFilter{ProcessID: process, Latest: pin == ""}
	found, err := x.Store.Definitions(ctx, filter, ops.Page{Limit: 1000, Sort: "version", Ascending: true})
	i := slices.IndexFunc(found.Items, func(d ops.Definition) bool {
		return pin == "" || pin == d.VersionTag || pin == strconv.Itoa(int(d.Version))
	})
	if i < 0 {
		return nil, err
	}
	d, err := x.Store.Definition(ctx, found.Items[i].Key)
	return &d, err
}

// hasOwnMoneyTasks is false for a built-in flow, and for one without legs, which is never strict.
func hasOwnMoneyTasks(d ops.Definition) bool {
	if builtIn, found := flows.Find(d.ProcessID); found && string(builtIn.BPMN()) == d.XML {
		return false
	}
	return strings.Contains(d.XML, contract.StepPrefix) || slices.ContainsFunc(flows.All(), func(f flows.Flow) bool {
		return strings.Contains(d.XML, `processId="`+f.ProcessID+`"`)
	})
}
