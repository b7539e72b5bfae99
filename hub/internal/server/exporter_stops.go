package server

import (
	"context"
	"net/http"
	"time"

	enginenode "github.com/payhub/payhub/engine/node"
)

const (
	// lastRecordTimeout bounds the wait for an exporter that is about to be stopped. It may be stopped because it is stuck.
	lastRecordTimeout = 5 * time.Second
	// exporterPoll is long enough for an exporter to have read a record that was committed before.
	exporterPoll = 250 * time.Millisecond
)

// auditExporterStops lets an exporter deliver the access record of the request that stops it. Dropping records needs an approval too.
func auditExporterStops(p process, mux *http.ServeMux, next http.Handler) {
	guard := p.listeners.access.Guard
	if guard == nil {
		return
	}
	stop := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), lastRecordTimeout)
		defer cancel()
		guard.Trail.Flush(ctx)
		recorded := time.Now()
		for sleep(ctx, exporterPoll) {
			if hasDelivered(exporterStates(ctx, p), r.PathValue("id"), recorded) {
				break
			}
		}
		next.ServeHTTP(w, r)
	})
	mux.Handle("POST /actuator/exporters/{id}/pause", stop)
	mux.Handle("POST /actuator/exporters/{id}/disable", guard.RequireApproval(stop))
	mux.Handle("POST /actuator/exporters/{id}/delete", guard.RequireApproval(stop))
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

// hasDelivered reports whether an exporter has no undelivered record from before a time.
func hasDelivered(states enginenode.ExporterStates, id string, before time.Time) bool {
	for _, e := range states.Exporters {
		for _, lag := range e.Lags {
			if e.ID == id && lag.Waiting != 0 && lag.Waiting <= before.UnixMilli() {
				return false
			}
		}
	}
	return true
}
