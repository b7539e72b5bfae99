package server

import (
	"context"
	"io"
	"slices"
	"testing"

	"github.com/payhub/payhub/hub/internal/config"
)

// inspectDev starts all roles of payhub dev, calls inspect, and stops them.
func inspectDev(t *testing.T, inspect func(process)) {
	t.Helper()
	loaded, err := config.Load(config.Sources{Simulators: true, Defaults: map[string]any{
		"engine.data": t.TempDir(), "hub.tenants": []string{"greenbank"},
		"grpc.listen": "127.0.0.1:0", "http.listen": "127.0.0.1:0", "management.listen": "127.0.0.1:0",
	}})
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	if err := run(ctx, Options{Config: loaded, Log: io.Discard, Dev: &Dev{}}, func(ctx context.Context, p process) error {
		err := startRoles(ctx, p)
		if err == nil {
			inspect(p)
			stop()
		}
		return err
	}); err != nil {
		t.Fatal(err)
	}
}

// Requests stop first, then the jobs that they caused, and what those jobs need stops last.
func TestPartsStopBeforeThoseThatTheyNeed(t *testing.T) {
	want := []string{
		"http listener", "jobs of operators", "jobs of phee", "jobs of mpesa", "jobs of gsma", "jobs of inbox", "jobs of hooks", "jobs of reaper", "jobs of ams",
		"jobs of connectors", "tenants' parts", "ledger of greenbank", "gateway client",
		"gateway", "engine", "operations store", "tracing", "management listener",
	}
	var got []string
	inspectDev(t, func(p process) {
		nested := map[string][]stop{"workers and listeners": p.generations.front.stops, "shared parts": p.generations.durable.stops}
		var stops []stop
		for _, s := range p.stops {
			stops = append(append(stops, s), nested[s.what]...)
		}
		for _, s := range slices.Backward(stops) {
			if slices.Contains(want, s.what) {
				got = append(got, s.what)
			}
		}
	})
	if !slices.Equal(got, want) {
		t.Errorf("the parts stop in the order %q, want %q", got, want)
	}
}
