package server

import (
	"errors"
	"fmt"
	"net/http"
	"sync/atomic"
)

// progress is how far the start of a node has come.
type progress struct {
	doing   atomic.Pointer[string]
	started atomic.Bool // the node was ready once
}

// starts notes what the node does now, for whoever asks why it is not ready: what it is, and what it may wait for.
func (n *node) starts(what string) { n.progress.doing.Store(&what) }

// isStarting is why a node whose parts have not all started is not ready.
func (n *node) isStarting() error {
	if what := n.progress.doing.Load(); what != nil {
		return errors.New(*what)
	}
	return errors.New("not all parts have started")
}

// Health is the answer of /health/live and /health/ready.
type Health struct {
	Status string `json:"status"` // UP or DOWN
	// Reasons are why it is DOWN, with what to do.
	Reasons []string `json:"reasons,omitempty"`
	// Warnings are what somebody should look at although the node serves.
	Warnings []string `json:"warnings,omitempty"`
}

// live answers 200 while the process works: a restart would help nothing. After an error of its disk it does not.
func (n *node) live(w http.ResponseWriter, _ *http.Request) {
	if n.failed.Load() {
		writeHealth(w, http.StatusServiceUnavailable, Health{Status: "DOWN", Reasons: []string{"the node is stopping after a disk or listener error (see its log)"}})
		return
	}
	writeHealth(w, http.StatusOK, Health{Status: "UP"})
}

// started answers 200 from the moment on when the node was ready, whatever came later.
func (n *node) started(w http.ResponseWriter, r *http.Request) {
	if n.progress.started.Load() {
		writeHealth(w, http.StatusOK, Health{Status: "UP"})
		return
	}
	n.ready(w, r)
}

// ready answers 200 while the node takes work.
func (n *node) ready(w http.ResponseWriter, _ *http.Request) {
	if reasons := n.notReady(); len(reasons) > 0 {
		writeHealth(w, http.StatusServiceUnavailable, Health{Status: "DOWN", Reasons: reasons, Warnings: n.warnings()})
		return
	}
	writeHealth(w, http.StatusOK, Health{Status: "UP", Warnings: n.warnings()})
}

// warnings are what is wrong while the node serves: payments go on, and something else does not.
func (n *node) warnings() (list []string) {
	list = n.bindings.Load().warnings()
	engine := n.backups.engine.Load()
	if engine == nil {
		return list
	}
	space := engine.Space()
	if text := space.Warning(); text != "" {
		list = append(list, text)
	}
	for _, id := range space.GivenUp {
		list = append(list, fmt.Sprintf("exporter %s was given up to keep payments running: the log retained for it had nearly filled a disk. It receives nothing "+
			"until it is enabled again (repair its target, then run payhub exporter enable %s; docs/reference/exporters.md describes the gap)", id, id))
	}
	for i, h := range engine.Hosted() {
		if err := h.Replica.Full(); err != nil && i == 0 { // it is one disk
			list = append(list, "new work is rejected: "+err.Error())
		}
		for _, e := range h.Exporters() {
			if e.Failure != "" {
				list = append(list, fmt.Sprintf("exporter %s is failing on partition %d: %s (payments continue; it retries automatically)", e.ID, h.ID, e.Failure))
			}
		}
	}
	return list
}
