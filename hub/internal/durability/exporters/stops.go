package exporters

import (
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/payhub/payhub/internal/auth/guard"

	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/platform/retry"
)

const (
	// lastRecordTimeout bounds the wait for an exporter that is about to be stopped. It may be stopped because it is stuck.
	lastRecordTimeout = 5 * time.Second
	// exporterPoll is long enough for an exporter to have read a record that was committed before.
	exporterPoll = 250 * time.Millisecond
)

// States reads the state of the exporters of all partitions.
type States func(context.Context) enginenode.ExporterStates

// ProtectRecords puts the requests that stop an exporter or delete a backup under maker-checker. It also lets the exporters deliver
// the access record of a request that stops them, or that stops the engine from accepting the record.
func ProtectRecords(mux *http.ServeMux, next http.Handler, guard *guard.Guard, fourEyes []string, states States) {
	stop := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), lastRecordTimeout)
		defer cancel()
		guard.Trail.Flush(ctx)
		recorded := time.Now()
		for retry.Sleep(ctx, exporterPoll) {
			if hasDelivered(states(ctx), r.PathValue("id"), recorded) {
				break
			}
		}
		next.ServeHTTP(w, r)
	})
	handle := func(needsApproval bool, handler http.Handler, patterns ...string) {
		if needsApproval {
			handler = guard.RequireApproval(handler)
		}
		for _, pattern := range patterns {
			mux.Handle(pattern, handler)
		}
	}
	pauses, deletions := slices.Contains(fourEyes, auth.PauseExporter), slices.Contains(fourEyes, auth.DeleteBackup)
	handle(guard.Policy().FourEyes, stop, "POST /actuator/exporters/{id}/disable", "POST /actuator/exporters/{id}/delete")
	handle(pauses, stop, "POST /actuator/exporters/{id}/pause", "POST /actuator/exporting/pause", "POST /actuator/partitions/pauseExporting")
	handle(false, stop, "POST /actuator/partitions/pauseProcessing") // an emergency stop cannot wait for an approver
	handle(deletions, next, "DELETE /actuator/backupRuntime/{id}", "DELETE /actuator/backups/{id}")
}

// hasDelivered reports whether an exporter has no undelivered record from before a time. An empty id stands for all exporters.
func hasDelivered(states enginenode.ExporterStates, id string, before time.Time) bool {
	for _, e := range states.Exporters {
		for _, lag := range e.Lags {
			if (id == "" || e.ID == id) && lag.Waiting != 0 && lag.Waiting <= before.UnixMilli() {
				return false
			}
		}
	}
	return true
}
