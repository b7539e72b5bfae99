package deployed

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
)

// GrantWarning says what a further version of a process needs in order to start payments under a grant. versions are the deployed
// ones. It returns "" for a new process, for one without a start, and for one whose steps show that it is a payment's flow.
func GrantWarning(r Resource, process string, versions []ops.Definition) string {
	model, err := bpmn.Read(r.Name, r.Content)
	if err != nil || len(versions) == 0 {
		return ""
	}
	i := slices.IndexFunc(model.Processes, func(p *bpmn.Process) bool { return p.ID == process })
	if i < 0 || !needsGrant(model.Processes[i]) {
		return ""
	}
	tag, latest := model.Processes[i].VersionTag, int32(0)
	for _, d := range versions {
		latest = max(latest, d.Version)
	}
	name := strconv.Itoa(int(latest) + 1)
	if tag != "" && !slices.ContainsFunc(versions, func(d ops.Definition) bool { return d.VersionTag == tag }) {
		name = tag
	}
	return fmt.Sprintf("the new version of %s LOSES THE GRANT of any earlier one, also with the same model or tag: "+
		"its payments wait at an incident until the tenant's grants list the version %q", process, name)
}

func needsGrant(p *bpmn.Process) (starts bool) {
	payingFlows := []string{contract.PaymentBetweenAccounts, contract.PaymentPayout, contract.PaymentCollection, contract.PaymentIncoming}
	for _, e := range p.Elements {
		if e.Called != nil && slices.Contains(payingFlows, e.Called.ProcessID.Text()) {
			return false
		}
		if e.Task == nil || e.Task.Type == nil {
			continue
		}
		if slices.Contains(contract.PaymentSteps(), contract.Step(e.Task.Type.Text())) {
			return false
		}
		starts = starts || e.Task.Type.Text() == contract.JobPaymentStart
	}
	return starts
}
