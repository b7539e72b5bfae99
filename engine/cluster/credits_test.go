package cluster

import "testing"

func TestAWorkerIsIdleUntilHalfOfAllItsCreditsAreUsed(t *testing.T) {
	g := &gathered{sources: map[int32]*source{}}
	for id := range int32(3) {
		g.add(&source{g: g, id: id, grant: func(int) {}})
	}
	expect := func(when string, want int64) {
		t.Helper()
		if got := g.idle(); got != want {
			t.Errorf("%s, the worker can start %d jobs, want %d", when, got, want)
		}
	}
	g.Grant(64)
	expect("at first", 32)
	for range 20 {
		g.arrived(g.sources[0], StreamedJob{}, func() {})
	}
	expect("with 20 jobs of one partition", 12)
	if _, err := g.Recv(t.Context()); err != nil {
		t.Fatal(err)
	}
	expect("while one of them runs", 12)
	g.Grant(1)
	expect("after its completion", 13)
}
