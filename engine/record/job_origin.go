package record

// OriginVariable has a [JobOrigin], for a worker that fetches it by name. No instance ever has it. A node that cannot write data
// format 6 passes on a process variable of this name instead, so a worker must not trust it before that format.
const OriginVariable = "payhubOrigin"

// LocalsVariable lists the names of the variables that a task has itself, for a worker that fetches it by name. The others that the worker
// gets are inherited from outer scopes.
const LocalsVariable = "payhubLocals"

// JobOrigin says how the root instance of a job was started.
type JobOrigin struct {
	Root int64 `json:"root"`
	// ScheduledAt is the due date of the timer that has started it, in RFC 3339. It is set only if the process has one of the
	// [ScheduledJobTypes].
	ScheduledAt string `json:"scheduledAt,omitempty"`
	// TenantID, API and Key are its idempotency key, if it was created once.
	TenantID string `json:"tenantId,omitempty"`
	API      string `json:"api,omitempty"`
	Key      string `json:"key,omitempty"`
}

// ScheduledJobTypes are the jobs that need [JobOrigin.ScheduledAt]. An instance keeps that time as its business id, which other
// processes must not get, because Zeebe gives them none.
func ScheduledJobTypes() []string { return []string{"payhub.payment.start", "hub.transfer.start"} }
