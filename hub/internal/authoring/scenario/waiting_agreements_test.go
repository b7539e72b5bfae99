//go:build integration || slow

package scenario

import (
	"bytes"
	"runtime"
	"slices"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/google/btree"

	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/core"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/payment/journal"
)

// treeStore writes in logarithmic time, as a node's store does. A write to state.Memory takes linear time.
type treeStore struct{ rows *btree.BTreeG[record.Row] }

func (s treeStore) Get(key []byte) ([]byte, bool) {
	row, found := s.rows.Get(record.Row{Key: key})
	return row.Value, found
}

func (s treeStore) Scan(from, to []byte, visit func(key, value []byte) bool) {
	s.rows.AscendRange(record.Row{Key: from}, record.Row{Key: to}, func(row record.Row) bool { return visit(row.Key, row.Value) })
}

func (s treeStore) Apply(rows []record.Row) {
	for _, row := range rows {
		if row.Op == record.RowDelete {
			s.rows.Delete(row)
		} else {
			s.rows.ReplaceOrInsert(row)
		}
	}
}

// Crowd is a case on an engine that can hold many agreements.
type Crowd struct {
	b      *testing.B
	run    *run
	opened int
}

// NewCrowd prepares the hub and the accounts of a file's first case.
func NewCrowd(b *testing.B, wire Wiring, models []sdk.Resource, f *File) *Crowd {
	s := &suite{wire: wire, processes: map[string]*bpmn.Process{}, taken: map[*bpmn.SequenceFlow]bool{}}
	r := &run{
		testCase: &f.cases[0], suite: s, incidents: map[int64]string{}, visited: map[string]bool{}, changedSteps: map[string]bool{},
		screenings: newScreenings(),
	}
	c := &Crowd{b: b, run: r}
	rows, err := s.deploy(models)
	c.must(err)
	store := treeStore{btree.NewG(32, func(x, y record.Row) bool { return bytes.Compare(x.Key, y.Key) < 0 })}
	store.Apply(rows)
	r.engine = &engine{store: store, core: core.New(partition, 1, store, core.Limits{}), now: start.UnixMilli()}
	own, err := ledger.Open(b.Context(), ledger.Options{Path: b.TempDir() + "/ledger.db", Now: r.engine.clock})
	c.must(err)
	b.Cleanup(func() { own.Close() })
	r.books, r.places = books{own, 0, r.Setup.Tenants}, &places{run: r, decided: map[string]rail.Result{}}
	r.places.paymentOf, r.engine.observe = r.places.inProgress, r.observe
	disconnect, err := r.connect()
	c.must(err)
	b.Cleanup(disconnect)
	c.must(r.openHub())
	c.must(r.books.open(b.Context()))
	return c
}

func (c *Crowd) must(err error) {
	if err != nil {
		c.b.Fatal(err)
	}
}

// Grow opens agreements of a process until there are count. It skips the lookups of their holders, to keep the set-up short.
func (c *Crowd) Grow(process string, count int) {
	r := c.run
	r.engine.observe = func(*record.Batch) {}
	for ; c.opened < count; c.opened++ {
		key := journal.KeyOfProcess(payerTenant, process, strconv.Itoa(c.opened))
		subject := entry.Subject{Tenant: payerTenant, Process: process, Agreement: &entry.Agreement{ID: key.Key, Account: "green-1"}}
		_, _, err := r.client.CreateOnce(c.b.Context(), sdk.Once{OnceKey: key, BodyHash: []byte{1}, ProcessID: process, Journal: subject.Open()})
		c.must(err)
		r.engine.records = 0 // This is no endless loop.
	}
	r.engine.observe = r.observe
	runtime.GC()
}

// MedianPayment makes the case's payment many times, and returns the median CPU time that one takes to commit.
func (c *Crowd) MedianPayment() time.Duration {
	r, ctx, times := c.run, c.b.Context(), make([]time.Duration, 500)
	for i := range times {
		began := CPUTime(c.b)
		c.must(r.pay(ctx, r.Setup.Payment))
		c.must(r.advance(ctx, 0))
		times[i] = CPUTime(c.b) - began
		if paid, err := r.read(ctx, r.latest()); err != nil || paid.status().State != contract.Committed {
			c.b.Fatalf("the payment is %+v: %v", paid.status(), err)
		}
	}
	slices.Sort(times)
	return times[len(times)/2]
}

// CPUTime returns what the process has used so far. Unlike the clock, it does not count the time that other programs take.
func CPUTime(b *testing.B) time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		b.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
