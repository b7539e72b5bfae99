package main

import (
	"context"
	"fmt"
	"syscall"
	"time"
)

// parkers is how many calls create waiting instances at a time.
const parkers = 256

// measureWaiting compares the throughput of a server that has many waiting instances with that of an empty one. Then it takes the
// time of a restart.
func measureWaiting(ctx context.Context, b *bench) error {
	m, err := b.oneTask("benchmark")
	if err != nil {
		return err
	}
	parked, err := b.oneTask("parked")
	if err != nil {
		return err
	}
	s, err := b.startPayhub(ctx, "server")
	if err != nil {
		return err
	}
	defer func() { s.end() }()
	w := b.closedLoop(m)
	w.address, w.servers = s.addresses["grpc"], []*process{s.process}
	if err := b.load.park(ctx, work{address: w.address, servers: w.servers, model: parked, inFlight: parkers}, b.size(b.waiting)); err != nil {
		return err
	}
	r, err := b.inTurns(
		func() (result, error) { return b.onCluster(ctx, "empty", 1, 1, b.closedLoop(m)) },
		func() (result, error) { return s.measured(ctx, "waiting", w) },
	)
	if err != nil {
		return err
	}
	empty, full := r[0], r[1]
	n := thousands(b.size(b.waiting))
	b.table.add(
		figure{
			name: "instances/s with " + n + " waiting", unit: "/s", value: full.perSecond,
			baseline: empty.perSecond, against: "empty", target: ratioAtLeast(0.9),
		},
		figure{name: "server CPU per instance with " + n + " waiting", unit: "ms", value: full.cpu, baseline: empty.cpu, against: "empty"},
		figure{name: "memory of payhub server with " + n + " waiting", unit: "MB", value: s.status("VmRSS"), target: atMost(1024)},
		figure{name: "disk of payhub server with " + n + " waiting", unit: "MB", value: folderSize(s.data)},
	)
	for _, how := range []struct {
		name   string
		signal syscall.Signal
	}{{"kill -9", syscall.SIGKILL}, {"SIGTERM", syscall.SIGTERM}} {
		s.stop(how.signal)
		took, err := s.restart(ctx)
		if err != nil {
			return err
		}
		b.table.add(figure{name: fmt.Sprintf("restart with %s waiting after %s", n, how.name), unit: "s", value: took.Seconds(), target: atMost(10)})
	}
	return nil
}

func thousands(n int) string {
	if n >= 1_000_000 {
		return fmt.Sprintf("%d M", n/1_000_000)
	}
	return fmt.Sprintf("%g k", float64(n)/1000)
}

// measureMemory reads the resident memory of `payhub dev` when it has just started and with many instances waiting.
func measureMemory(ctx context.Context, b *bench) error {
	parked, err := b.oneTask("parked")
	if err != nil {
		return err
	}
	s, err := b.startPayhub(ctx, "dev")
	if err != nil {
		return err
	}
	defer s.end()
	if err := pause(ctx, 5*time.Second); err != nil {
		return err
	}
	idle := s.status("VmRSS")
	if err := b.load.park(ctx, work{address: s.addresses["grpc"], servers: []*process{s.process}, model: parked, inFlight: parkers}, b.size(b.waiting)); err != nil {
		return err
	}
	if err := pause(ctx, 10*time.Second); err != nil {
		return err
	}
	n := thousands(b.size(b.waiting))
	b.table.add(
		figure{name: "memory of payhub dev, idle", unit: "MB", value: idle, target: atMost(150)},
		figure{name: "memory of payhub dev, " + n + " waiting", unit: "MB", value: s.status("VmRSS"), target: atMost(1024)},
		figure{name: "its highest memory meanwhile", unit: "MB", value: s.status("VmHWM")},
	)
	figures, err := s.metrics(ctx)
	if err != nil {
		return err
	}
	b.say("operations store: %.0f s behind after creating %s instances at full speed", figures["payhub_exporter_lag_seconds"], n)
	return nil
}
