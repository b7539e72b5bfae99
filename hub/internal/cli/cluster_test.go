package cli

import (
	"bytes"
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"github.com/payhub/payhub/engine/cluster/placement"
	"github.com/payhub/payhub/engine/gateway/actuator"
	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// fakeCluster plans as placement does, and gets one operation further each time it is looked at.
type fakeCluster struct {
	actuator.Cluster // what these commands do not call

	mu         sync.Mutex
	now        *placement.Configuration
	recoveries []enginenode.Loss
	rebalanced int
}

func newFakeCluster(t *testing.T) *fakeCluster {
	t.Helper()
	var members []placement.Member
	for i, zone := range []string{"a", "a", "b", "b"} {
		members = append(members, placement.Member{Node: int32(i), Generation: "g", Zone: zone})
	}
	c, err := placement.Form("test", members, 2, 4)
	if err != nil {
		t.Fatal(err)
	}
	c.Format = 9
	return &fakeCluster{now: c}
}

func (f *fakeCluster) Status(context.Context) (enginenode.Status, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	s := enginenode.Status{Configuration: f.now, Reads: 10, Coordinator: "0-g", Seen: []string{"0-g", "1-g", "2-g"}}
	if f.now.Change != nil {
		s.Progress = &enginenode.Progress{Behind: 7}
		next, err := f.now.Complete(f.now.Change.Done, 2000)
		if err != nil {
			return s, err
		}
		f.now = next
	}
	return s, nil
}

func (f *fakeCluster) Change(_ context.Context, w enginenode.Wish, dryRun bool) (p enginenode.Planned, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	var wish placement.Wish
	switch {
	case w.Scale != nil:
		scale := placement.Scale{Remove: w.Scale.Remove, Partitions: w.Scale.Partitions, ReplicationFactor: w.Scale.ReplicationFactor}
		for _, id := range w.Scale.Add {
			scale.Add = append(scale.Add, placement.Member{Node: id, Generation: "new", Zone: "a"})
		}
		wish = scale
	case w.Replace != nil:
		wish = placement.Replace{Node: w.Replace.Node, By: placement.Member{Node: w.Replace.By, Generation: "new", Zone: "a"}}
	case w.Move != nil:
		wish = placement.Move{Partition: w.Move.Partition, From: w.Move.From, To: w.Move.To}
	case w.Leave != nil:
		wish = placement.Leave(*w.Leave)
	case w.Join != nil:
		wish = placement.Join(*w.Join)
	case w.RaiseFormat:
		wish = placement.Raise{Format: f.now.Format + 1, Program: "1.1.0"}
	}
	p.Now = f.now
	if p.Next, err = placement.Plan(f.now, wish, 1000); err != nil {
		return p, &enginenode.RefusedError{Fault: enginenode.FaultInvalid, Text: err.Error()}
	}
	if !dryRun {
		f.now = p.Next
	}
	return p, nil
}

func (f *fakeCluster) Cancel(context.Context, int64) (p enginenode.Planned, err error) {
	return p, &enginenode.RefusedError{Fault: enginenode.FaultUnknown, Text: "change 0 is not under way"}
}

func (f *fakeCluster) Recover(_ context.Context, loss enginenode.Loss, dryRun bool) (r enginenode.Recovery, err error) {
	next, err := placement.Plan(f.now, placement.Abandon{Zone: loss.Zone, Nodes: loss.Nodes}, 1000)
	if err != nil {
		return r, &enginenode.RefusedError{Fault: enginenode.FaultInvalid, Text: err.Error()}
	}
	if !dryRun {
		f.recoveries = append(f.recoveries, loss)
	}
	next, err = next.Expected()
	return enginenode.Recovery{Now: f.now, Next: next, Alone: map[int32]string{1: "0-g"}}, err
}

func (f *fakeCluster) RebalanceAll(context.Context) error { f.rebalanced++; return nil }

// serveCluster gives the management address of a fake cluster.
func serveCluster(t *testing.T, f *fakeCluster) string {
	t.Helper()
	server := httptest.NewServer(actuator.New(actuator.Config{Cluster: func() actuator.Cluster { return f }}))
	t.Cleanup(func() { server.Close(); http.DefaultClient.CloseIdleConnections() })
	return strings.TrimPrefix(server.URL, "http://")
}

// payhubTyping runs one command line with something typed in.
func payhubTyping(typed string, args ...string) result {
	var out, errs bytes.Buffer
	code := execute(context.Background(), args, kit.Terminal{In: strings.NewReader(typed), Out: &out, Err: &errs})
	return result{code, out.String(), errs.String()}
}

func TestARecoveryIsConfirmedByTypingWhatIsLost(t *testing.T) {
	for _, c := range []struct {
		args, typed string
		code, done  int
	}{
		{"--lost-zone b", "", 1, 0},
		{"--lost-zone b", "a\n", 1, 0},
		{"--lost-zone b", "b\n", 0, 1},
		{"--lost-nodes 2,3", "2,3\n", 0, 1},
		{"--lost-nodes 2,3", "2\n", 1, 0},
		{"--lost-zone b --yes-i-am-sure-they-are-down", "", 0, 1},
	} {
		f := newFakeCluster(t)
		args := append([]string{"cluster", "recover"}, strings.Fields(c.args)...)
		r := payhubTyping(c.typed, append(args, "--management-address", serveCluster(t, f))...)
		if r.code != c.code || len(f.recoveries) != c.done {
			t.Errorf("recover %s with %q typed: exit code %d, %d recoveries\n%s%s", c.args, c.typed, r.code, len(f.recoveries), r.out, r.err)
		}
	}
}

func TestNobodyAnswersAtTheManagementAddress(t *testing.T) {
	for _, args := range []string{"cluster status", "cluster scale --add 3", "rebalance"} {
		r := payhub([]string{"PAYHUB_MANAGEMENT_ADDRESS=127.0.0.1:9"}, strings.Fields(args)...)
		if r.code != 3 || !strings.Contains(r.err, "the management listener at 127.0.0.1:9 is not reachable") {
			t.Errorf("payhub %s: %d %s", args, r.code, r.err)
		}
	}
}
