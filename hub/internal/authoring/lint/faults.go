package lint

import (
	"errors"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/hub/internal/authoring/fieldlint"
	"github.com/payhub/payhub/hub/internal/authoring/moneytask"
)

// CheckDeployment returns an error with the [File.Faults] of a deployment. tolerate may accept a faulty file, and may be nil.
func CheckDeployment(resources []sdk.Resource, tolerate func(r sdk.Resource, faults []string) bool) error {
	inFile := make([][]*bpmn.Process, len(resources))
	for i, r := range resources {
		if model, err := bpmn.Read(r.Name, r.Content); err == nil { // the engine rejects an invalid one, in the words that clients expect
			inFile[i] = model.Processes
		}
	}
	isFlow := moneytask.InEach(slices.Concat(inFile...))
	var rejected []string
	for i, r := range resources {
		var faults []string
		for _, p := range inFile[i] {
			faults = append(faults, fieldlint.Faults(p, isFlow[p])...)
		}
		if len(faults) > 0 && (tolerate == nil || !tolerate(r, faults)) {
			rejected = append(rejected, r.Name+": "+strings.Join(faults, "; "))
		}
	}
	if len(rejected) > 0 {
		return errors.New("nothing was deployed: " + strings.Join(rejected, "; "))
	}
	return nil
}
