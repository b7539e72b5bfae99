package exporters

import (
	"context"
	"net/http"
	"slices"
	"time"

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

// protectRecords puts the requests that stop an exporter or delete a backup under maker-checker. It also lets the exporters deliver
// the access record of a request that stops them, or that stops the engine from accepting the record.
func protectRecords(p process, mux *http.ServeMux, next http.Handler) {
	guard := p.listeners.access.Guard
	if guard == nil {
		return
	}
	stop := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), lastRecordTimeout)
		defer cancel()
		guard.Trail.Flush(ctx)
		recorded := time.Now()
		for retry.Sleep(ctx, exporterPoll) {
			if hasDelivered(exporterStates(ctx, p), r.PathValue("id"), recorded) {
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
	pauses, deletions := slices.Contains(p.Operations.FourEyes, auth.PauseExporter), slices.Contains(p.Operations.FourEyes, auth.DeleteBackup)
	handle(guard.Policy().FourEyes, stop, "POST /actuator/exporters/{id}/disable", "POST /actuator/exporters/{id}/delete")
	handle(pauses, stop, "POST /actuator/exporters/{id}/pause", "POST /actuator/exporting/pause", "POST /actuator/partitions/pauseExporting")
	handle(false, stop, "POST /actuator/partitions/pauseProcessing") // an emergency stop cannot wait for an approver
	handle(deletions, next, "DELETE /actuator/backupRuntime/{id}", "DELETE /actuator/backups/{id}")
}

func exporterStates(ctx context.Context, p process) enginenode.ExporterStates {
	if engine := p.cluster.local(); engine != nil {
		return engine.ExporterStates(ctx)
	}
	if gateway := p.cluster.gateway.Load(); gateway != nil {
		return gateway.ExporterStates(ctx)
	}
	return enginenode.ExporterStates{}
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
