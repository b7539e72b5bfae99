package server

import (
	"cmp"
	"encoding/json"
	"net/http"
)

// Health is the response of the health probes.
type Health struct {
	Status string `json:"status"` // UP or DOWN
	// Reasons explain DOWN.
	Reasons []string `json:"reasons,omitempty"`
	// Warnings need an operator's attention, although the node serves.
	Warnings []string `json:"warnings,omitempty"`
}

// starting sets the reason that the probes give while parts start.
func (l *lifecycle) starting(phase string) { l.phase.Store(&phase) }

// onReady registers a readiness check.
func (l *lifecycle) onReady(what string, do func() error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.checks = append(l.checks, check{what: what, do: do})
}

// onceStarted registers a readiness check that the start does not wait for. It may take longer than a startup probe allows.
func (l *lifecycle) onceStarted(what string, do func() error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.checks = append(l.checks, check{what: what, do: do, afterStart: true})
}

// onWarnings registers a source of problems that do not stop payments.
func (l *lifecycle) onWarnings(list func() []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.warnings = append(l.warnings, list)
}

// notReady lists the reasons why the node is not ready.
func (l *lifecycle) notReady() []string { return l.failedChecks(true) }

// notStarted lists those of the reasons that the start waits for.
func (l *lifecycle) notStarted() []string { return l.failedChecks(false) }

func (l *lifecycle) failedChecks(afterStart bool) (reasons []string) {
	l = cmp.Or(l.parent, l)
	if l.leaving.Load() {
		return []string{"the node is shutting down"}
	}
	if phase := l.phase.Load(); phase != nil { // read first: a part registers its check before the start ends
		reasons = append(reasons, "start: "+*phase)
	}
	l.mu.Lock()
	checks := l.checks
	l.mu.Unlock()
	for _, c := range checks {
		if c.afterStart && !afterStart {
			continue
		}
		if err := c.do(); err != nil {
			reasons = append(reasons, c.what+": "+err.Error())
		}
	}
	return reasons
}

// serveLive responds with 200 unless the node needs a restart.
func (l *lifecycle) serveLive(w http.ResponseWriter, _ *http.Request) {
	var h Health
	if l.failed.Load() {
		h.Reasons = []string{"the node is stopping after a disk or listener error (see its log)"}
	}
	writeHealth(w, h)
}

// serveStarted responds with 200 once the node has served, even if its replicas still catch up.
func (l *lifecycle) serveStarted(w http.ResponseWriter, _ *http.Request) {
	if l.started.Load() {
		writeHealth(w, Health{})
		return
	}
	writeHealth(w, Health{Reasons: l.notStarted(), Warnings: l.listWarnings()})
}

// serveReady responds with 200 while the node accepts work.
func (l *lifecycle) serveReady(w http.ResponseWriter, _ *http.Request) {
	writeHealth(w, Health{Reasons: l.notReady(), Warnings: l.listWarnings()})
}

func (l *lifecycle) listWarnings() (all []string) {
	l.mu.Lock()
	warnings := l.warnings
	l.mu.Unlock()
	for _, list := range warnings {
		all = append(all, list()...)
	}
	return all
}

func writeHealth(w http.ResponseWriter, h Health) {
	w.Header().Set("Content-Type", "application/json")
	h.Status = "UP"
	if len(h.Reasons) > 0 {
		h.Status = "DOWN"
		w.WriteHeader(http.StatusServiceUnavailable)
	}
	_ = json.NewEncoder(w).Encode(h) // it fails only if the caller is gone
}
