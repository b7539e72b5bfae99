package server

import (
	"encoding/json"
	"net/http"
	"net/http/pprof"

	"github.com/payhub/payhub/engine/gateway/actuator"
	"github.com/prometheus/client_golang/prometheus/promhttp"
)

// managementHandler serves health, metrics and profiles of a node. auth.ManagementRules says who may call what:
//
//	GET /health/live    200 while the process works
//	GET /health/started 200 from the moment on when it took work
//	GET /health/ready   200 while the node takes work, else 503 with the reasons
//	GET /health/connectors 200 while everything that connectors call answers a read, else 503 with the reasons
//	GET /metrics        Prometheus
//	/actuator/…         management endpoints, see engine/gateway/actuator
//	GET /debug/pprof/   profiles; not the command line, which may have passwords in it
func (n *node) managementHandler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /health/live", n.live)
	mux.HandleFunc("GET /health/started", n.started)
	mux.HandleFunc("GET /health/ready", n.ready)
	mux.Handle("GET /health/connectors", n.connectorHealth())
	operations := n.operations()
	if n.gatewayAlone() {
		operations = actuator.AtGateway(operations, n.nodes)
	}
	mux.Handle("/actuator", operations)
	mux.Handle("/actuator/", operations)
	mux.Handle("GET /metrics", n.metricsHandler())
	mux.HandleFunc("/debug/pprof/", pprof.Index)
	mux.HandleFunc("/debug/pprof/profile", pprof.Profile)
	mux.HandleFunc("/debug/pprof/symbol", pprof.Symbol)
	mux.HandleFunc("/debug/pprof/trace", pprof.Trace)
	return n.guardManagement(mux)
}

// operations serves everything under /actuator.
func (n *node) operations() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("/", actuator.New(actuator.Config{
		Cluster: n.cluster, NotReady: n.notReady, Started: n.progress.started.Load, Metrics: n.metricsHandler(),
	}))
	actuator.HandleBackups(mux, n.backups.backups)
	return mux
}

func (n *node) metricsHandler() http.Handler {
	return promhttp.HandlerFor(n.outside.metrics(n.metrics), promhttp.HandlerOpts{})
}

// nodes are those that a gateway alone passes operators' requests on to; nil until it has joined.
func (n *node) nodes() actuator.Nodes {
	if g := n.joined.Load(); g != nil {
		return g
	}
	return nil
}

// cluster is the node's part of the engine for the management endpoints; nil while it has none.
func (n *node) cluster() actuator.Cluster {
	if engine := n.backups.engine.Load(); engine != nil {
		return engine
	}
	return nil
}

func writeHealth(w http.ResponseWriter, code int, body Health) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(code)
	_ = json.NewEncoder(w).Encode(body) // the caller is gone when this fails
}
