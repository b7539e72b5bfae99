// Package flows holds the ready payment flows as BPMN files, which are their only source: open them in any Modeler.
//
// This package is not part of the supported API, and may change in any release.
package flows

import (
	"embed"
	"fmt"
	"io/fs"
	"slices"
)

// Flow is a BPMN file of the catalogue.
type Flow struct {
	ProcessID string // what an instance is created by
	Summary   string
	File      string // path within this package, e.g. payment/payment-payout.bpmn
	Payment   bool   // started by the hub for a payment; else called by other flows

	files *embed.FS // that the file is in
}

// ResolveOutcome is the process id of the flow that queries an unknown outcome until it is known.
const ResolveOutcome = "resolve-outcome"

//go:embed local/*.bpmn
var localFiles embed.FS

// All lists the built-in flows in the order of their deployment, which has each called flow before its callers.
func All() []Flow { return slices.Concat(Supporting(), Payments()) }

// Supporting lists the flows that have no money tasks, such as those of hooks, batches and inbound messages.
func Supporting() []Flow {
	return slices.Concat(outcomeFlows(), hookFlows(), hubFlows(), inboxFlows(), mojaloopFlows(), requestFlows(), mojaloopRequestFlows(),
		reaperFlows(), operatorFlows(), batchFlows())
}

// outcomeFlows are called by the flows that move money themselves.
func outcomeFlows() []Flow {
	return []Flow{
		{ProcessID: ResolveOutcome, File: "local/resolve-outcome.bpmn", files: &localFiles, Summary: "queries an account system until an operation's outcome is known"},
	}
}

// BPMN is the file's content.
func (f Flow) BPMN() []byte {
	content, err := fs.ReadFile(f.files, f.File)
	if err != nil {
		panic(fmt.Sprintf("flows: the catalogue names a file that is not embedded: %v", err)) // a test reads them all
	}
	return content
}

// BuiltInFolder begins the resource name of each built-in flow that a hub deploys, so that a later release knows what it may upgrade.
const BuiltInFolder = "payhub-built-in/"

// Find is the flow of [All] with a process id.
func Find(processID string) (Flow, bool) {
	for _, f := range All() {
		if f.ProcessID == processID {
			return f, true
		}
	}
	return Flow{}, false
}
