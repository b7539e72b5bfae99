package link_test

import (
	"io"
	"net"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/payhub/payhub/engine/cluster/link"
	"github.com/payhub/payhub/internal/testkit"
)

// TestAnEndedProcessIsToldFromAnEndedConnection ends a connection of a node that goes on, and then the node.
func TestAnEndedProcessIsToldFromAnEndedConnection(t *testing.T) {
	guarded(t, func(t *testing.T, guard func(n int32) func(*link.Config)) {
		d := &directory{}
		gone := make(chan string, 8)
		a := start(t, d, identity(0), guard(0), func(c *link.Config) { c.Gone = func(server string) { gone <- server } })
		b := start(t, d, identity(1), guard(1))
		calls := b.RPC()
		connect := func() (near, far net.Conn) {
			near, err := a.DialRPC(within(t, testkit.Timeout), b.id.ServerID())
			if err != nil {
				t.Fatal(err)
			}
			if far, err = calls.Accept(); err != nil {
				t.Fatal(err)
			}
			return near, far
		}
		near, far := connect()
		other, _ := connect()
		before := b.Stats().Accepted
		_ = far.Close()
		if _, err := io.ReadAll(near); err != nil {
			t.Fatal(err)
		}
		testkit.Eventually(t, "node 0 asks whether node 1 is still there", func() bool { return b.Stats().Accepted > before })
		select {
		case server := <-gone:
			t.Errorf("%s is taken for ended, and answers", server)
		default:
		}
		if err := b.Close(); err != nil {
			t.Fatal(err)
		}
		_, _ = io.ReadAll(other) // how it ends does not matter
		select {
		case server := <-gone:
			if server != b.id.ServerID() {
				t.Errorf("%s is said to have ended, not %s", server, b.id.ServerID())
			}
		case <-time.After(testkit.Timeout):
			t.Error("nobody says that node 1 has ended")
		}
	})
}

// TestANodeReachesItselfForRaft needs no network: a replica has calls for itself.
func TestANodeReachesItselfForRaft(t *testing.T) {
	n := start(t, &directory{}, identity(0))
	stream := n.Raft(1)
	near, err := stream.Dial(raft.ServerAddress(n.id.ServerID()), testkit.Timeout)
	if err != nil {
		t.Fatal(err)
	}
	far, err := stream.Accept()
	if err != nil {
		t.Fatal(err)
	}
	go func() { _, _ = io.Copy(far, far) }()
	if err := say(near, "to myself"); err != nil {
		t.Error(err)
	}
	n.CloseRaft(1)
	if err := say(near, "to nobody"); err == nil {
		t.Error("the connection outlives its partition")
	}
}
