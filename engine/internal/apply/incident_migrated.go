package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// incidentMigrated replaces an incident.
func incidentMigrated(t *state.Tables, r *record.Record) {
	t.DeleteIncident(t.Incident(r.Key))
	t.InsertIncident(&state.Incident{Incident: *r.Value.(*record.Incident), Key: r.Key})
}
