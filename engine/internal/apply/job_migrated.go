package apply

import (
	"cmp"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// jobMigrated stores the headers that a job was created with, which would otherwise be read from its new definition.
func jobMigrated(t *state.Tables, r *record.Record) {
	const noHeaders = "\x00" // a document without entries; the empty string selects the definition's headers
	v := r.Value.(*record.Job)
	changeJob(t, r.Key, v.TenantID, func(j *state.Job) { j.Headers = cmp.Or(string(v.CustomHeaders), noHeaders) })
}
