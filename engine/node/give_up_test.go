//go:build integration || slow

package node

import (
	"crypto/rand"
	"fmt"
	"slices"
	"testing"

	"github.com/payhub/payhub/engine/record"
)

func TestTheExporterThatHoldsMostIsTheBurden(t *testing.T) {
	exporters := []Exporter{{ID: "audit", Required: true}, {ID: "kafka"}, {ID: "lists"}}
	for _, c := range []struct {
		what               string
		audit, kafka, list int64
		want               string
	}{
		{"none holds much", 0, 9, 3, ""},
		{"one holds most", 0, 20, 30, "lists"},
		{"both hold the same: one after the other", 0, 30, 30, "kafka"},
		{"a required one holds most", 40, 30, 3, ""},
		{"a required one holds nearly as much: giving up the other helps little", 25, 30, 3, ""},
		{"a required one holds some", 15, 30, 26, "kafka"},
	} {
		if got := burden(exporters, map[string]int64{"audit": c.audit, "kafka": c.kafka, "lists": c.list}, 10); got != c.want {
			t.Errorf("%s: %q is given up, not %q", c.what, got, c.want)
		}
	}
}

// fill makes instances whose variables take so many KiB each.
func (w *world) fill(n *Node, instances, kib int) {
	w.t.Helper()
	for range instances {
		random := make([]byte, kib<<9)
		rand.Read(random) //nolint:errcheck // never fails
		variables, err := record.ParseDocument(fmt.Appendf(nil, `{"text": "%x"}`, random))
		if err != nil {
			w.t.Fatal(err)
		}
		w.submit(n, record.NewCommand(-1, record.ProcessInstanceCreationCreate, &record.ProcessInstanceCreation{
			BpmnProcessID: "work", ProcessDefinitionKey: -1, Version: -1, TenantID: record.DefaultTenant, Variables: variables,
		}))

	}
}

// How full the disk is says the test.
func TestDeadExportersAreGivenUpBeforeTheyStopWork(t *testing.T) {
	const kib = 1 << 10
	w := newExportingWorld(t)
	w.fill(w.node(0), 4, 200)
	w.waitUntilHas("the good one has all", w.good, w.work())
	w.waitFor("the log is kept for the dead ones only", func() error {
		if kept := w.node(0).logKept(); kept["good"] > 100*kib || kept["slow"] < 800*kib || kept["unfit"] < 800*kib {
			return fmt.Errorf("%v", kept)
		}
		return nil
	})
	last := Space{Free: 9000 * kib}
	for _, look := range []struct {
		what string
		free uint64
		held int64 // of the log, for the exporter that most is kept for
		want []string
	}{
		{"there is room", 2000 * kib, 10, nil},
		{"the exporter catches up", 1900 * kib, 9, nil},
		{"somebody makes room", 1950 * kib, 9, nil},
		{"nothing comes", 1950 * kib, 9, nil},
		{"the disk is nearly full", 1800 * kib, 10, []string{"unfit"}},
		{"its log is let go", 1700 * kib, 8, []string{"unfit"}},
		{"that was not enough", 1600 * kib, 9, []string{"unfit", "slow"}},
		{"the good one holds nothing", 500 * kib, 9, []string{"unfit", "slow"}},
	} {
		now := Space{Free: look.free, Watermark: 1000 * kib, Held: look.held}
		w.node(0).keepRoom(t.Context(), now, last)
		last = now
		if got := w.node(0).Space().GivenUp; !slices.Equal(got, look.want) {
			t.Fatalf("%s: given up are %v, not %v", look.what, got, look.want)
		}
	}
	if s := w.node(0).Space(); s.Held > 100*kib {
		t.Errorf("%d KiB of the log are still kept for %s", s.Held/kib, s.Exporter)
	}

	w.stop(0)
	w.slow.set(func(g *target) { g.down = false })
	w.start(0)
	w.waitFor("the partition is led", func() error { return w.ready() })
	missed := w.work()
	w.waitUntilHas("the good one has all", w.good, missed)
	if _, gaps := w.good.last(); gaps > 0 {
		t.Errorf("the good one has %d gaps", gaps)
	}
	if last, _ := w.slow.last(); last != 0 {
		t.Errorf("one that was given up goes on by itself after a restart, to %d", last)
	}
	w.want("slow", record.ExporterEnabled, "")
	w.waitUntilHas("the slow one goes on", w.slow, w.work())
	if _, gaps := w.slow.last(); gaps > 0 {
		t.Errorf("the slow one has %d gaps, and all is still in the log", gaps)
	}
	w.slow.set(func(g *target) {
		if want := []string{"unfit GIVEN_UP", "slow GIVEN_UP", "slow ENABLED"}; !slices.Equal(g.statuses, want) {
			t.Errorf("the records that it has say %v, not %v", g.statuses, want)
		}
	})
	if got := w.node(0).Space().GivenUp; !slices.Equal(got, []string{"unfit"}) {
		t.Errorf("given up are %v", got)
	}
}
