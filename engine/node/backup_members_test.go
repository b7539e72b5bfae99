//go:build integration || slow

package node

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"github.com/payhub/payhub/engine/backup"
	"github.com/payhub/payhub/engine/cluster"
)

// Node 0 was replaced by node 3, whose engine.clusterSize differs. It is started again by mistake, with the old cluster's data.
func TestARestoredClusterHasTheMembersOfItsTarget(t *testing.T) {
	store := backup.Folder(filepath.Join(t.TempDir(), "store"))
	w := &world{t: t, dir: t.TempDir(), nodes: map[int32]*Node{}, fatal: map[int32]error{}, cancels: map[int32]context.CancelFunc{}}
	t.Cleanup(w.close)
	if err := os.MkdirAll(w.data(0), 0o700); err != nil {
		t.Fatal(err)
	}
	old := alone(t, w.data(0), 2, store)
	w.deploy(old)
	instance := w.create(old, 1)
	backUp(t, old, 7)
	close1(t, old)

	members := []int32{1, 2, 3}
	for _, id := range members {
		restore(t, store, 7, backup.Target{Data: w.data(id), Node: id, Members: members, Size: 3, Factor: 3})
	}
	w.change = func(c *Config) { c.Cluster.Size, c.Cluster.Partitions, c.Cluster.Factor = max(3, int(c.ID)+1), 2, 2 }
	w.start(0)
	w.start(members...)
	w.stop(0)
	w.waitFor("all partitions are led", w.ready)
	c := w.node(3).Configuration()
	if _, hasOld := c.Member(0); hasOld || len(c.Members) != 3 || c.ReplicationFactor != 3 {
		t.Errorf("the restored cluster is %+v", c)
	}
	if got := jobs(t.Context(), t, w.node(3), 1); got[instance] != 1 {
		t.Errorf("the restored cluster has the jobs of %v, want %d", got, instance)
	}
	if _, err := backup.Restore(t.Context(), store, 7, backup.Target{Data: t.TempDir(), Members: members, Size: 3, Factor: 3}, 0); err == nil {
		t.Errorf("node 0 is restored as one of %v", members)
	}
}

// The gateway runs through the restore. It knows the lost cluster's terms, which are higher than the new ones, and spreads them by gossip.
func TestAGatewayFollowsARestoredCluster(t *testing.T) {
	store := backup.Folder(filepath.Join(t.TempDir(), "store"))
	w := newWorld(t, shape{nodes: 2, partitions: 1, factor: 1, change: func(c *Config) { c.Backups.Store = store }})
	w.deploy(w.node(0))
	backUp(t, w.node(0), 7)
	var gossipAddress string
	survivor := w.gateway(func(c *GatewayConfig) { gossipAddress = c.Network.GossipSockets.Addr() })
	const highTerm = 100
	lostLeader := w.node(0).self().ServerID()
	survivor.tell("leader.1", highTerm, []byte(lostLeader))
	survivor.Router().Announced(1, highTerm, lostLeader)
	w.stop(0, 1)

	for id := range int32(2) {
		w.loseDisk(id)
		restore(t, store, 7, backup.Target{Data: w.data(id), Node: id, Size: 2, Factor: 1})
	}
	w.known = []string{gossipAddress}
	w.start(0, 1)
	routers := map[string]*cluster.Router{"node 1": w.node(1).Router(), "the old gateway": survivor.Router()}
	routers["a new gateway"] = w.gateway(nil).Router()
	for name, router := range routers {
		w.waitFor(name+" reaches the new leader", func() error {
			_, err := createAt(t.Context(), router, 1)
			return err
		})
	}
}
