package flows

import (
	"embed"

	"github.com/payhub/payhub/flows/contract"
)

//go:embed operator/*.bpmn
var operatorFiles embed.FS

// operatorFlows are those by which people act on others: they move no money themselves.
func operatorFlows() []Flow {
	return []Flow{{
		ProcessID: contract.OperatorActionFlow, File: "operator/operator-action.bpmn", files: &operatorFiles,
		Summary: "records and executes an operator's action, after approval where it is required",
	}}
}
