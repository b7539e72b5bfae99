package contract

// ActionResumeLedger ends the stop of a built-in ledger that was set back. Its ActionDetails.Reference is the number of that stop,
// or names the restart of a server that could not be compared with the operations store.
const ActionResumeLedger ActionKind = "resume-ledger"

// The decisions of [ActionResumeLedger].
const (
	DecideRepair     Decision = "repair"      // what the hub has recorded is written to the ledger again
	DecideAcceptLoss Decision = "accept-loss" // the ledger stays as it is
)
