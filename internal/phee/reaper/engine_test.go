package reaper_test

import (
	"context"
	"net"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/cluster"
	"github.com/payhub/payhub/engine/core"
	"github.com/payhub/payhub/engine/gateway"
	"github.com/payhub/payhub/engine/partition"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/internal/testkit"
)

// memoryLog commits at once, to a store in memory.
type memoryLog struct {
	sync.RWMutex
	store  *state.Memory
	leader chan partition.Leadership
}

func (m *memoryLog) Propose(_ uint64, _ []byte, rows []record.Row) error {
	m.Lock()
	defer m.Unlock()
	m.store.Apply(rows)
	return nil
}

func (m *memoryLog) Leadership() <-chan partition.Leadership { return m.leader }

func (m *memoryLog) Full() error { return nil }

// clock is the time of the engine; it stands still until it is moved.
type clock struct{ ms atomic.Int64 }

func (c *clock) advance(by time.Duration) { c.ms.Add(by.Milliseconds()) }

func (c *clock) now() time.Time { return time.UnixMilli(c.ms.Load()).UTC() }

// engine serves the real engine, one partition in memory, with the ready flows of the reaper.
func engine(t *testing.T, time0 time.Time) (*sdk.Client, *clock) {
	t.Helper()
	c := &clock{}
	c.ms.Store(time0.UnixMilli())
	log := &memoryLog{store: state.NewMemory(), leader: make(chan partition.Leadership, 1)}
	router := cluster.NewRouter(cluster.Config{ClusterSize: 1, ReplicationFactor: 1, Host: "127.0.0.1"})
	p := partition.Open(partition.Config{
		ID: 1, Log: log, QueueLatency: time.Hour, Reading: log.RLocker(), JobsAvailable: router.JobsAvailable, Now: c.ms.Load,
		NewMachine: func() partition.Machine { return core.New(1, 1, log.store, core.Limits{}) },
	})
	t.Cleanup(p.Close)
	router.Host(1, p)
	log.leader <- partition.Leadership{Leader: true, Term: 1}
	server, err := gateway.New(gateway.Config{Router: router})
	if err != nil {
		t.Fatal(err)
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	served := make(chan error, 1)
	go func() { served <- server.Serve(listener) }()
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
		defer cancel()
		server.Stop(ctx)
		if err := <-served; err != nil {
			t.Error(err)
		}
	})
	client, err := sdk.Dial(listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = client.Close() })
	var resources []sdk.Resource
	for _, id := range []string{flows.HoldReaper, flows.HoldCheck, flows.AccountNote} {
		f, _ := flows.Find(id)
		resources = append(resources, sdk.Resource{Name: filepath.Base(f.File), Content: f.BPMN()})
	}
	testkit.Eventually(t, "the flows are deployed", func() bool {
		_, err = client.Deploy(t.Context(), resources...)
		return err == nil
	})
	return client, c
}
