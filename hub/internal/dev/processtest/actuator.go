// Package processtest lets a test control payhub dev, as Camunda Process Test does: it moves the engine's clock, and purges all data.
package processtest

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"math"
	"net/http"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/engine/gateway"
	"github.com/payhub/payhub/engine/gateway/rest"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/internal/platform/httpguard"
	"google.golang.org/grpc/status"
)

// Actuator serves the management endpoints that Camunda Process Test uses. Only payhub dev has them.
type Actuator struct {
	Settings *config.Loaded
	Log      *slog.Logger
	// Purger is nil outside payhub dev --temporary.
	Purger *Purger
	// HasStarted reports whether the node has been ready.
	HasStarted func() bool

	// clock is set once the gateway has started.
	clock atomic.Pointer[clockControl]
}

// Handle adds the endpoints.
func (d *Actuator) Handle(mux *http.ServeMux) {
	mux.HandleFunc("GET /actuator/clock", d.onClock(func(*clockControl, *http.Request) error { return nil }))
	mux.HandleFunc("DELETE /actuator/clock", d.onClock(func(c *clockControl, r *http.Request) error { return c.Reset(r.Context()) }))
	mux.HandleFunc("POST /actuator/clock/pin", d.onClock(pinClock))
	mux.HandleFunc("POST /actuator/clock/add", d.onClock(advanceClock))
	mux.HandleFunc("POST /actuator/cluster/purge", d.purge)
}

// Attach connects the endpoints and the REST API to the engine's clock.
func (d *Actuator) Attach(c *rest.Config, engineClock *Clock, server *gateway.Server, partitions int) {
	clock := clockControl{engineClock, server, partitions}
	d.clock.Store(&clock)
	c.Clock, c.LastChange = clock, d.lastPurge
}

// onClock applies a change to the clock, and responds with its time.
func (d *Actuator) onClock(change func(*clockControl, *http.Request) error) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		c := d.clock.Load()
		if c == nil {
			httpguard.Reject(w, http.StatusServiceUnavailable, "the node's gateway has not started")
			return
		}
		r.Body = http.MaxBytesReader(w, r.Body, 4096)
		if err := change(c, r); err != nil {
			httpguard.Reject(w, http.StatusBadRequest, status.Convert(err).Message())
			return
		}
		now := c.clock.Now().UTC().Truncate(time.Millisecond)
		respond(w, http.StatusOK, map[string]any{"epochMilli": now.UnixMilli(), "instant": now})
	}
}

func pinClock(c *clockControl, r *http.Request) error {
	at, err := readMillis(r, "epochMilli")
	if err != nil {
		return err
	}
	return c.Pin(r.Context(), time.UnixMilli(at))
}

func advanceClock(c *clockControl, r *http.Request) error {
	offset, err := readMillis(r, "offsetMilli")
	if err != nil {
		return err
	}
	const most = math.MaxInt64 / int64(time.Millisecond)
	defer c.wakePartitions(r.Context())
	return c.clock.advance(time.Duration(max(-most, min(offset, most))) * time.Millisecond)
}

// readMillis reads a body that has one number.
func readMillis(r *http.Request, field string) (int64, error) {
	var body map[string]*int64
	if err := json.NewDecoder(r.Body).Decode(&body); err != nil || len(body) != 1 || body[field] == nil {
		return 0, fmt.Errorf(`the body must be {"%s": N}, with a whole number of milliseconds`, field)
	}
	return *body[field], nil
}

// purge responds with the id of the change, which GET /v2/topology reports once it is complete.
func (d *Actuator) purge(w http.ResponseWriter, r *http.Request) {
	if why := d.whyNoPurge(); why != "" {
		httpguard.Reject(w, http.StatusConflict, why)
		return
	}
	dryRun := r.URL.Query().Get("dryRun")
	if dryRun != "" && dryRun != "true" && dryRun != "false" {
		httpguard.Reject(w, http.StatusBadRequest, "dryRun must be true or false")
		return
	}
	p := d.Purger
	w.Header().Set("Connection", "close") // a client that reused it would fail on its next POST, which it does not retry
	respond(w, http.StatusAccepted, map[string]any{"changeId": p.completed + 1})
	if dryRun != "true" {
		d.Log.Info("purging all data")
		p.begin()
	}
}

// lastPurge is the id of the last purge after which the node has become ready. It is "" if the node cannot be purged.
func (d *Actuator) lastPurge() string {
	p := d.Purger
	if p == nil {
		return ""
	}
	last := p.completed
	if !d.HasStarted() {
		last--
	}
	return strconv.Itoa(max(last, 0))
}

func respond(w http.ResponseWriter, code int, body any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(code)
	_ = json.NewEncoder(w).Encode(body) // it fails only if the caller is gone
}
