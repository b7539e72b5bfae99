package flows

import "embed"

// The processes that look after holds without an end, and the notes of account systems that cannot keep all of the contract
// themselves (package adapters/ams/guard).
const (
	HoldReaper  = "hold-reaper"
	HoldCheck   = "hold-check"
	AccountNote = "account-note"
)

//go:embed reaper/*.bpmn
var reaperFiles embed.FS

func reaperFlows() []Flow {
	return []Flow{
		{ProcessID: HoldReaper, File: "reaper/hold-reaper.bpmn", files: &reaperFiles, Summary: "periodically scans for stale holds"},
		{ProcessID: HoldCheck, File: "reaper/hold-check.bpmn", files: &reaperFiles, Summary: "releases one stale hold once the payment and the scheme confirm that nothing can be booked"},
		{ProcessID: AccountNote, File: "reaper/account-note.bpmn", files: &reaperFiles, Summary: "stores one intent record for an account system operation"},
	}
}
