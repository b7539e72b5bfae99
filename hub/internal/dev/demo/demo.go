// Package demo fills the hub of `payhub dev --demo` with payments and open work, and keeps a trickle of payments going.
//
// It is a client like any other: it sends HTTP requests to the hub's public APIs, and the hub pays only through its simulators.
// Every request of the filling has a fixed idempotency key, so a start that follows an interrupted one doubles nothing.
//
// Call [New], load the configuration with [Demo.Defaults], and pass it to [Demo.Claim] before the hub starts. The hub then serves the
// Demo under /sim/demo, and calls [Demo.Run].
package demo

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"sync/atomic"
	"time"
)

// statusPath is where the console finds the demo. A hub without a demo responds with 404.
const statusPath = "/sim/demo"

// receiverPath receives the demo's webhook.
const receiverPath = statusPath + "/shop"

// fillTimeout bounds the filling, which takes a few seconds. After a crash it has to wait for the leases of jobs to end.
const fillTimeout = 5 * time.Minute

// Demo is the demo of one process.
type Demo struct {
	out    io.Writer
	folder string
	// tenant has greenbank's settings.
	tenant object
	// railKey authenticates what the demo reports in the name of its rails.
	railKey  string
	status   atomic.Pointer[status]
	received atomic.Int64
}

// status is the response at statusPath. It has neither member while the hub is being filled.
type status struct {
	Work  *work  `json:"work,omitempty"`
	Error string `json:"error,omitempty"`
}

// work has the ids of what the filling leaves for the visitor.
type work struct {
	Payroll string `json:"payroll"`
	Deposit string `json:"deposit"`
	Doubt   string `json:"doubt"`
	Break   string `json:"break"`
	// Version is that of the filling.
	Version int `json:"version,omitempty"`
}

// New returns a demo that prints the console's address to out.
func New(out io.Writer) *Demo {
	d := &Demo{out: out, railKey: rand.Text() + rand.Text()}
	d.status.Store(&status{})
	return d
}

// ServeHTTP serves the demo's status, and the receiver of its webhook.
func (d *Demo) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch r.Method + " " + r.URL.Path {
	case "GET " + statusPath:
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(d.status.Load()) // the client has gone
	case "POST " + receiverPath:
		if d.received.Add(1)%7 == 0 { // The log of deliveries should show some retries.
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	default:
		http.NotFound(w, r)
	}
}

// Run fills the hub at an HTTP address unless an earlier start has, and then makes payments until ctx ends.
func (d *Demo) Run(ctx context.Context, address string, log *slog.Logger) {
	d.status.Store(&status{}) // A purge starts the hub again.
	c := newClient("http://"+address, d.railKey)
	defer c.http.CloseIdleConnections()
	left, err := d.prepare(ctx, c)
	switch {
	case ctx.Err() != nil:
		return
	case err != nil:
		d.status.Store(&status{Error: err.Error()})
		log.Error("the demo could not be filled; start it again, or use a new data folder", "error", err)
		return
	}
	d.status.Store(&status{Work: left})
	fmt.Fprintf(d.out, "The demo is ready. Open %s/console/ in a browser, and stop with Ctrl-C.\n", c.origin)
	trickle(ctx, c, log)
}

func (d *Demo) prepare(ctx context.Context, c *client) (*work, error) {
	ctx, cancel := context.WithTimeout(ctx, fillTimeout)
	defer cancel()
	if err := subscribe(ctx, c); err != nil {
		return nil, err
	}
	left, err := readWork(d.folder)
	if err != nil || left != nil {
		return left, err
	}
	if left, err = fill(ctx, c); err != nil {
		return nil, err
	}
	return left, writeWork(d.folder, left)
}
