package sdk

import (
	"context"
	"encoding/json"
	"net/http"
	"sync"
	"time"

	"github.com/payhub/payhub/connectors/sdk/internal/delivery"
)

// check is one real read on what a handler calls.
type check struct {
	name string
	read func(context.Context) error
}

// Reads gives a handler a health check: a real read on its target (a balance, a look-up), under a name such as the
// target's. Checks of one name are done once for all handlers of a worker. See [Worker.Health].
func Reads(name string, read func(context.Context) error) HandlerOption {
	return func(s *settings) { s.checks = append(s.checks, check{name, read}) }
}

// Health is what a worker's health endpoint answers.
type Health struct {
	Status string        `json:"status"` // UP, or DOWN when a check is
	Checks []HealthCheck `json:"checks"`
}

// HealthCheck is one check's answer.
type HealthCheck struct {
	Name    string  `json:"name"`
	Status  string  `json:"status"`
	Error   string  `json:"error,omitempty"` // masked and without secrets
	Seconds float64 `json:"seconds"`
}

const (
	healthTimeout = 5 * time.Second
	// healthAge is for how long an answer is given again: probes that come often must not become load for targets.
	healthAge = 2 * time.Second
)

// health does the checks of some workers.
type health struct {
	workers func() []*Worker
	mu      sync.Mutex
	last    Health
	at      time.Time
}

// Health serves the state of a worker's targets as JSON: 200 when each could be read, 503 when one could not.
func (w *Worker) Health() http.Handler { return HealthOf(func() []*Worker { return []*Worker{w} }) }

// HealthOf is [Worker.Health] for all workers of a process; a check of one name is done once for all of them.
func HealthOf(workers func() []*Worker) http.Handler { return &health{workers: workers} }

// ServeHTTP implements http.Handler.
func (h *health) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	answer := h.ask(r.Context())
	w.Header().Set("Content-Type", "application/json")
	if answer.Status != "UP" {
		w.WriteHeader(http.StatusServiceUnavailable)
	}
	_ = json.NewEncoder(w).Encode(answer) // the caller is gone when this fails
}

// ask does all checks at the same time, unless that was just done.
func (h *health) ask(ctx context.Context) Health {
	h.mu.Lock()
	defer h.mu.Unlock()
	if !h.at.IsZero() && time.Since(h.at) < healthAge {
		return h.last
	}
	checks := h.checks()
	answer := Health{Status: "UP", Checks: make([]HealthCheck, len(checks))}
	ctx, cancel := context.WithTimeout(delivery.Patient(context.WithoutCancel(ctx)), healthTimeout) // a target in full use is up
	defer cancel()
	var asking sync.WaitGroup
	for i, c := range checks {
		asking.Go(func() { answer.Checks[i] = c.ask(ctx) })
	}
	asking.Wait()
	for _, c := range answer.Checks {
		if c.Status != "UP" {
			answer.Status = "DOWN"
		}
	}
	h.last, h.at = answer, time.Now()
	return answer
}

// checked is a check, and the worker that knows which secrets must not be seen.
type checked struct {
	check
	worker *Worker
}

// checks are those of all handlers, each name once.
func (h *health) checks() (checks []checked) {
	seen := map[string]bool{}
	for _, worker := range h.workers() {
		for _, handler := range worker.handlers {
			for _, c := range handler.settings.checks {
				if !seen[c.name] {
					seen[c.name], checks = true, append(checks, checked{c, worker})
				}
			}
		}
	}
	return checks
}

func (c checked) ask(ctx context.Context) HealthCheck {
	began := time.Now()
	answer := HealthCheck{Name: c.name, Status: "UP"}
	if err := c.read(ctx); err != nil {
		answer.Status, answer.Error = "DOWN", Mask(c.worker.seen.Redact(err.Error()))
	}
	answer.Seconds = time.Since(began).Seconds()
	return answer
}
