//go:build integration || slow

package upgrade

import (
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/dataformat"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/chaos/fleet"
	"github.com/payhub/payhub/test/executable"
)

var (
	clusterRelease = flag.String("cluster-release", "", "the binary of ef0a629c: roll the waiting members of the cluster back to it")
	recordCluster  = flag.Bool("record-cluster", false, "record the cluster's archive with -cluster-release")
)

// clusterArchive has three nodes with three partitions, and the ledgers of their payments.
func clusterArchive(format int) string { return fmt.Sprintf("testdata/cluster%d.tar.gz", format) }

// clusterPayments has the amounts by idempotency key. They are powers of two, so a balance shows which were booked how often.
var clusterPayments = map[string]string{
	"committed-a": "1.00", "committed-b": "2.00", "committed-c": "4.00", "running-a": "8.00", "running-b": "16.00", "running-c": "32.00",
}

// cluster is three production nodes, and a process of payhub dev that has the ledgers and serves their jobs.
type cluster struct {
	*fleet.Cluster
	t    *testing.T
	bank *hub
	// payments has the transaction ids by idempotency key.
	payments map[string]string
}

func newCluster(t *testing.T, binary string) *cluster {
	dir, file := t.TempDir(), filepath.Join(t.TempDir(), "payhub.yaml")
	// The release needs this on nodes without the role connectors, and an upgraded site still has it in its file.
	must(t, os.WriteFile(file, []byte("hub: {defaultFlows: legs}"), 0o600))
	nodes, err := fleet.New(fleet.Plan{Binary: binary, Folder: dir, Nodes: 3, Partitions: 3, Factor: 3, Settings: map[string]string{
		"hub.tenants": "[{id: greenbank, defaultPayee: bluebank}, {id: bluebank, defaultPayee: greenbank}]", "config": file,
		"engine.idempotency.retention": century, "engine.heartbeat": "500ms",
	}})
	must(t, err)
	t.Cleanup(func() {
		nodes.Close()
		for _, n := range nodes.Nodes {
			if t.Failed() {
				t.Logf("the log of node %d ends:\n%s", n.ID, n.LastWords())
			}
		}
	})
	return &cluster{Cluster: nodes, t: t, bank: &hub{t: t, binary: binary, dir: dir}, payments: map[string]string{}}
}

// node returns a client of a node.
func (c *cluster) node(id int) *hub {
	n := c.Nodes[id]
	return &hub{t: c.t, binary: c.Binary, dir: c.Folder, addresses: executable.Addresses{GRPC: n.GRPC, HTTP: n.HTTP, Management: n.Management}}
}

func (c *cluster) startBank() {
	c.bank.start("--data", "bank", "--roles", "[hub, connectors]", "--hub.gateway", c.Nodes[0].GRPC, "--operations.store", "none",
		"--hub.tenants", c.Settings["hub.tenants"])
}

// writeClusterArchive kills a released cluster while some payments hold the payer's money, and await the response to their credit.
func writeClusterArchive(t *testing.T, binary string) {
	c := newCluster(t, binary)
	must(t, c.Start(t.Context()))
	format := c.node(0).format()
	c.startBank()
	for _, key := range []string{"committed-a", "committed-b", "committed-c"} {
		c.payments[key] = c.node(0).pay(key, clusterPayments[key])
		c.node(0).awaitGet("/channel/transfer/"+c.payments[key], "COMMITTED")
	}
	c.bank.do("PUT", "/sim/faults", `{"faults":[{"kind":"stall","target":"bluebank/credit","count":3,"delay":"20s"}]}`)
	for _, key := range []string{"running-a", "running-b", "running-c"} {
		c.payments[key] = c.node(1).pay(key, clusterPayments[key])
	}
	c.bank.awaitGet("/sim/faults", `(?i)"hit": ?3\b`)
	c.bank.awaitGet("/sim/ledgers/greenbank/accounts", `"held":"56.00"`)
	c.bank.kill()
	c.Close()
	// These name the machine, or the ports at which the nodes would look for each other.
	for _, pattern := range []string{"payhub.log", "addresses.json", "data/peers.json", "data/partitions/*/state/LOG*"} {
		files, err := filepath.Glob(filepath.Join(c.Folder, "node-*", pattern))
		must(t, err)
		for _, file := range files {
			must(t, os.Remove(file))
		}
	}
	text, err := json.Marshal(c.payments)
	must(t, err)
	must(t, os.WriteFile(filepath.Join(c.Folder, "contents.json"), text, 0o600))
	c.bank.pack(clusterArchive(format))
}

// openCluster unpacks an archive for this build. No node runs yet.
func openCluster(t *testing.T, format int) *cluster {
	c := newCluster(t, executable.Path(t))
	tar(t, "-xzf", clusterArchive(format), "-C", c.Folder)
	text, err := os.ReadFile(filepath.Join(c.Folder, "contents.json"))
	must(t, err)
	must(t, json.Unmarshal(text, &c.payments))
	return c
}

// startWithoutNode2 starts a quorum, and waits until it has a coordinator and says what it waits for.
func (c *cluster) startWithoutNode2() {
	for _, n := range c.Nodes[:2] {
		must(c.t, n.Launch())
	}
	for id, n := range c.Nodes[:2] {
		testkit.Succeeds(c.t, "the management port is up", func() error {
			response, err := http.Get("http://" + n.Management + "/health/live")
			if err != nil {
				return err
			}
			return response.Body.Close()
		})
		c.node(id).awaitGet("/health/ready", `^503 .*data format 7.*these nodes are down: 2-.*payhub cluster scale --remove`)
		c.node(id).awaitGet("/actuator/cluster", `"coordinator":"\d`)
	}
}

// finish checks that the running payments commit, that each is booked once, and that the cluster accepts a new one.
func (c *cluster) finish() {
	c.startBank()
	for key, id := range c.payments {
		c.node(1).awaitGet("/channel/transfer/"+id, `"transferState":"COMMITTED"`)
		if again := c.node(0).pay(key, clusterPayments[key]); again != id {
			c.t.Errorf("repeating the payment %s started %s", key, again)
		}
	}
	c.node(0).awaitGet("/channel/transfer/"+c.node(1).pay("new", "64.00"), `"transferState":"COMMITTED"`)
	c.bank.awaitGet("/sim/ledgers/greenbank/accounts", `"balance":"873.00","held":"0.00"`)
	c.bank.awaitGet("/sim/ledgers/bluebank/accounts", `"balance":"127.00","held":"0.00"`)
}

func (c *cluster) wantFormat(want int) {
	if got := c.node(0).format(); got != want {
		c.t.Errorf("the cluster writes data format %d, want %d", got, want)
	}
}

// formatFiles returns the files by which a release decides whether it can open the nodes' data.
func (c *cluster) formatFiles() map[string]string {
	files := map[string]string{}
	for _, n := range c.Nodes {
		for _, name := range []string{"node.json", "cluster.json"} {
			text, err := os.ReadFile(filepath.Join(n.Data(), name))
			must(c.t, err)
			files[fmt.Sprint(n.ID, "/", name)] = string(text)
		}
	}
	return files
}

func TestAClusterOfFormat7(t *testing.T) {
	if *recordCluster {
		writeClusterArchive(t, *clusterRelease)
	}
	t.Parallel()
	t.Run("waits unchanged for its last member, and then raises its format", func(t *testing.T) {
		t.Parallel()
		c := openCluster(t, 7)
		before := c.formatFiles()
		c.startWithoutNode2()
		c.node(0).await(`upgraded nodes execute no commands`, func() string { return c.node(0).run("cluster", "status") })
		c.wantFormat(7)
		if after := c.formatFiles(); !maps.Equal(before, after) {
			t.Errorf("a waiting member has changed its files:\n%v\nbefore:\n%v", after, before)
		}
		must(t, c.StartThese(t.Context(), c.Nodes[2]))
		must(t, c.Nodes[0].Ready(t.Context()))
		must(t, c.Nodes[1].Ready(t.Context()))
		c.wantFormat(dataformat.Known().Newest)
		c.finish()
	})
	t.Run("raises its format once a lost member is removed", func(t *testing.T) {
		t.Parallel()
		c := openCluster(t, 7)
		c.startWithoutNode2()
		if out, err := c.node(0).try("cluster", "scale", "--partitions", "4"); err == nil || !strings.Contains(out, "every member is upgraded") {
			t.Errorf("adding a partition: %v\n%s", err, out)
		}
		c.node(0).run("cluster", "scale", "--remove", "2", "--factor", "2")
		must(t, c.Nodes[0].Ready(t.Context()))
		must(t, c.Nodes[1].Ready(t.Context()))
		c.wantFormat(dataformat.Known().Newest)
		c.finish()
	})
	if *clusterRelease != "" { // The repository has no released binary.
		t.Run("is rolled back while it waits", testClusterRollback)
	}
}

// testClusterRollback runs the release again, first beside a waiting member, and then on all nodes.
func testClusterRollback(t *testing.T) {
	c := openCluster(t, 7)
	c.startWithoutNode2()
	c.Binary, c.bank.binary = *clusterRelease, *clusterRelease
	must(t, c.Nodes[0].Terminate())
	must(t, c.StartThese(t.Context(), c.Nodes[0], c.Nodes[2]))
	c.node(1).awaitGet("/health/ready", `^503 .*these run an older version: `)
	c.startBank()
	for _, id := range c.payments {
		c.node(0).awaitGet("/channel/transfer/"+id, `"transferState":"COMMITTED"`)
	}
	c.bank.kill()
	must(t, c.Nodes[1].Terminate())
	must(t, c.StartThese(t.Context(), c.Nodes[1]))
	c.wantFormat(7)
	c.finish()
}
