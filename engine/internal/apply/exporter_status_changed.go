package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// exporterStatusChanged keeps what an operator wants of an exporter. Of a deleted one nothing else is kept.
func exporterStatusChanged(t *state.Tables, r *record.Record) {
	v := r.Value.(*record.ExporterStatus)
	t.PutExporterStatus(v)
	if v.Status == record.ExporterDeleted {
		t.DeleteExporter(v.ExporterID)
	}
}
