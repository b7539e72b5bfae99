package server

import (
	"net/http"
	"net/http/pprof"

	"github.com/payhub/payhub/engine/gateway/actuator"
	"github.com/payhub/payhub/hub/internal/durability/exporters"
)

// managementHandler serves health, metrics and profiles of a node. auth.ManagementRules has the access rules:
//
//	GET /health/live    200 while the process works
//	GET /health/started 200 once the node has accepted work
//	GET /health/ready   200 while the node accepts work, once its replicas have caught up, else 503 with the reasons
//	GET /health/connectors 200 while every target of the connectors responds to a read, else 503 with the reasons
//	GET /metrics        Prometheus
//	/actuator/…         management endpoints, see engine/gateway/actuator
//	GET /debug/pprof/   profiles; not the command line, which may contain passwords
func managementHandler(p process) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /health/live", p.serveLive)
	mux.HandleFunc("GET /health/started", p.serveStarted)
	mux.HandleFunc("GET /health/ready", p.serveReady)
	mux.Handle("GET /health/connectors", p.workers.health())
	operations := actuatorHandler(p)
	if p.GatewayAlone() {
		operations = actuator.AtGateway(operations, p.cluster.nodes)
	}
	mux.Handle("/actuator", operations)
	mux.Handle("/actuator/", operations)
	if p.dev {
		p.devActuator.Handle(mux)
	}
	mux.Handle("GET /actuator/exporters/{id}/files", Exporters.ServeFiles(p.Loaded, p.log))
	if guard := p.listeners.access.Guard; guard != nil {
		exporters.ProtectRecords(mux, operations, guard, p.Operations.FourEyes, p.cluster.exporterStates)
	}
	mux.Handle("GET /metrics", p.telemetry.MetricsHandler())
	mux.HandleFunc("/debug/pprof/", pprof.Index)
	mux.HandleFunc("/debug/pprof/profile", pprof.Profile)
	mux.HandleFunc("/debug/pprof/symbol", pprof.Symbol)
	mux.HandleFunc("/debug/pprof/trace", pprof.Trace)
	return p.listeners.access.Management(mux)
}

// actuatorHandler serves everything under /actuator.
func actuatorHandler(p process) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("/", actuator.New(actuator.Config{Cluster: p.cluster.local, NotReady: p.notReady, Started: p.started.Load, Metrics: p.telemetry.MetricsHandler()}))
	actuator.HandleBackups(mux, p.cluster.backups)
	return mux
}
