package record

// The kinds of entries that only a journal with steps has. They came with data format 3.
const (
	// JournalStep is a delivery of a step job of type Name, with the job's key and input. Ref is 0 if no other delivery can have this
	// entry. Otherwise the job's entry Ref got no report, and all further deliveries share this one.
	JournalStep = "STEP"
	// JournalReport is what the worker of the STEP entry Ref reported when it completed or failed the job, or threw an error.
	JournalReport = "REPORT"
	// JournalSignal is a client's entry that ends the backoff of waiting step jobs, or starts the settlement process again.
	JournalSignal = "SIGNAL"
	// JournalRestored means that the partition was restored from a backup at the time Name, in ms since the epoch. Steps that the
	// journal does not show may have run before then.
	JournalRestored = "RESTORED"
	// JournalSettling means that the settlement process started. Name is the key of its instance.
	JournalSettling = "SETTLING"
	// JournalSettled means that the settlement process ended.
	JournalSettled = "SETTLED"
	// JournalWithdrawn means that the job of the STEP entry Ref was cancelled while it awaited a client.
	// It came with data format 7.
	JournalWithdrawn = "WITHDRAWN"
)

// The variables through which the engine and the worker of a step exchange journal entries. No instance ever has them.
const (
	// JournalVariable has the journal, for a worker that fetches it by name.
	JournalVariable = "payhubJournal"
	// ReportVariable is an object that the engine appends as a JournalReport. The engine reads four of its members: "step" is the
	// sequence number of the delivery's entry, and "closed" is true if the settlement process would have nothing to do. If "owner" is
	// the key of the journal, the report is appended, and acts as a signal, even if its command is rejected because the job is gone.
	// If "awaits" is true, a client may complete the job during its backoff, and its cancellation is journaled.
	ReportVariable = "payhubReport"
)

// StepRules are the rules of a journal whose workers decide from the journal alone. See StepRules in engine.proto.
type StepRules struct {
	JobTypePrefix string // empty if the journal has no steps
	Settlement    string
	Forbidden     []string
}

func (r *StepRules) fields(c *Codec) {
	c.String(&r.JobTypePrefix)
	c.String(&r.Settlement)
	c.Strings(&r.Forbidden)
}
