// Package node is one node of a cluster: its log, its connections to other nodes, and the
// partitions it holds, opened and closed as the cluster's configuration says.
//
// This package is not part of the supported API, and may change in any release.
package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/payhub/payhub/engine/cluster"
	"github.com/payhub/payhub/engine/cluster/placement"
	"github.com/payhub/payhub/engine/dataformat"
	"github.com/payhub/payhub/engine/raftlog"
)

// Config are the settings of a node. Zero values take the defaults named at each field.
type Config struct {
	// Data is the folder of log, state and the node's copy of the configuration.
	Data string
	// ID is the node's number in the cluster, Zone where it stands, Program what runs.
	ID      int32
	Zone    string
	Program Program
	// Cluster is the cluster that is formed at the first start.
	Cluster Cluster
	// Network is how other nodes are reached; nil: the node is alone for good.
	Network *Network
	// GRPCAddress is where clients reach this node's gateway.
	GRPCAddress string

	// Heartbeat is how long a follower waits for the leader before it asks for votes; 300 ms.
	Heartbeat time.Duration
	// HandBackAfter is how long a partition rests with a leader that should not lead, before it is handed
	// to the one that should: a node that comes and goes must not take leadership along; 15 s.
	HandBackAfter time.Duration
	// FlushInterval and SnapshotInterval are those of the state; 1 s and 5 min.
	FlushInterval, SnapshotInterval time.Duration
	// MinFree is the space on the disk in bytes below which new work is refused; 256 MiB.
	MinFree uint64
	// IdempotencyRetention is how long an idempotency key is kept after its instance has ended; 90 days.
	IdempotencyRetention time.Duration
	// Exporters gives what runs at the leader of each partition; it is called once, when the data
	// folder is surely this process's own. nil: nobody exports.
	Exporters func() ([]Exporter, error)
	// Backups says where backups go.
	Backups BackupConfig
	// Watch is told of the partitions that this node hosts.
	Watch Watch
	// Now is the wall clock, by which leaders decide and nodes know each other; nil: time.Now.
	Now func() time.Time
	// Fatal is called with the first error after which nothing may be acknowledged any more.
	Fatal func(error)
	// Logger gets what an operator should know; RaftLogger what raft says.
	Logger     *slog.Logger
	RaftLogger hclog.Logger
}

// Cluster describes a cluster as it is formed: its name, how many nodes and partitions it has, and
// how many nodes hold each partition.
type Cluster struct {
	ID                       string
	Size, Partitions, Factor int
}

// Program is a program of payhub.
type Program struct {
	// Version is its own; Zeebe is the version of Zeebe whose calls it serves, which clients are told.
	Version, Zeebe string
	// Formats are the data formats that it reads; dataformat.Known.
	Formats dataformat.Range
}

func (p *Program) setDefaults() {
	if p.Formats == (dataformat.Range{}) {
		p.Formats = dataformat.Known()
	}
}

// single tells whether the node is alone for good.
func (c *Config) single() bool { return c.Network == nil }

// Node is one node of a cluster. All methods may be called from many goroutines at once.
type Node struct {
	config      Config
	log         *raftlog.Node
	exporters   []Exporter
	company     // this node among the others
	coordinator *coordinator
	backups     *Backups
	clock       *guardedClock

	current      atomic.Pointer[placement.Configuration]
	adopting     sync.Mutex
	reconfigured chan struct{}
	rescue       rescue
	caughtUp     atomic.Bool
	raiseBlocker atomic.Pointer[error] // why the last attempt to raise the data format failed

	mu     sync.Mutex
	hosted map[int32]*Hosted
	pauses pauses
	space  space

	ctx   context.Context // ends with Close
	end   context.CancelFunc
	tasks sync.WaitGroup // what changes the node until ctx ends
}

// Watch is told of each partition that a node opens, and of each it closes; nil: nobody is.
type Watch struct{ Opened, Closed func(*Hosted) }

// Open starts the node. It returns when the node belongs to a cluster and its partitions are open,
// which waits for the other nodes at the first start only, or with the context's error. See also [Node.AwaitsRaise].
func Open(ctx context.Context, config Config) (*Node, error) {
	if config.Now == nil {
		config.Now = time.Now
	}
	config.Program.setDefaults()
	config.Fatal = notingDamage(config.Data, config.Fatal)
	n := &Node{config: config, reconfigured: make(chan struct{}, 1), hosted: map[int32]*Hosted{}, rescue: rescue{held: map[int32]bool{}}}
	n.clock = newGuardedClock(config.Now)
	n.ctx, n.end = context.WithCancel(context.Background())
	n.coordinator, n.backups = newCoordinator(n), newBackups(n)
	if err := n.start(ctx); err != nil {
		return nil, errors.Join(err, n.Close())
	}
	return n, nil
}

// start does what Open promises; what it leaves open at an error Close closes.
func (n *Node) start(ctx context.Context) (err error) {
	if err := n.openLog(); err != nil {
		return err
	}
	if n.config.Exporters != nil {
		if n.exporters, err = n.config.Exporters(); err != nil {
			return err
		}
	}
	if n.pauses, err = readPauses(n.config.Data); err != nil {
		return err
	}
	if err := n.readRestored(); err != nil {
		return err
	}
	if err := n.backups.clean(); err != nil {
		return err
	}
	n.introduce()
	if !n.config.single() {
		if err := n.connect(ctx); err != nil {
			return err
		}
	}
	if c := n.configuration(); c != nil {
		if err := errors.Join(n.checkSettings(c), n.log.RaiseFormat(c.Format)); err != nil { // the log may have begun anew
			return err
		}
		n.spread(c)
	}
	if err := n.form(ctx); err != nil {
		return err
	}
	if n.config.single() && mustRaise(n.configuration()) {
		if _, err := n.raiseAlone(false); err != nil {
			return err
		}
	}
	n.logPendingRaise()
	var later *joinsLaterError
	known := n.configuration()
	err = n.reconcile()
	if err != nil && !n.config.single() && n.hearNewer(ctx, known) { // what does not open may have been taken from this node meanwhile
		err = n.reconcile()
	}
	if errors.As(err, &later) {
		wake(n.reconfigured)
	} else if err != nil {
		return err
	}
	n.tasks.Add(2)
	go n.follow()
	go n.watchSpace()
	if b := n.config.Backups; b.Store != nil && b.Interval > 0 {
		n.tasks.Add(1)
		go n.backups.run()
	}
	if n.config.single() {
		return n.awaitLeadership(ctx)
	}
	n.tasks.Add(7)
	go n.raiseWhenUpgraded()
	go n.watchLag()
	go n.compare()
	go n.watchDisk()
	go n.align()
	go n.coordinator.run()
	go n.balance()
	return nil
}

// awaitLeadership waits until a node that is alone leads all its partitions, which is a matter of
// milliseconds: nobody who calls it should find it without a leader.
func (n *Node) awaitLeadership(ctx context.Context) error {
	poll := time.NewTicker(time.Millisecond)
	defer poll.Stop()
	for _, h := range n.Hosted() {
		for !h.Partition.Leads() {
			select {
			case <-ctx.Done():
				return ctx.Err()
			case <-poll.C:
			}
		}
	}
	return nil
}

// checkSettings refuses settings that contradict the cluster there is, and names those that only counted when it was formed.
func (n *Node) checkSettings(c *placement.Configuration) error {
	if p := n.config.Cluster.Partitions; p != int(c.MessagePartitions) && p != len(c.Partitions) {
		return fmt.Errorf("engine.partitions is %d, but the cluster has %d (set engine.partitions to that; "+
			"partitions are added with payhub cluster scale --partitions)", p, len(c.Partitions))
	}
	for _, s := range []struct {
		setting       string
		set, has      int
		changedByThis string
	}{
		{"engine.clusterSize", n.config.Cluster.Size, len(c.Members), "payhub cluster scale --add, or --remove"},
		{"engine.replicationFactor", n.config.Cluster.Factor, c.ReplicationFactor, fmt.Sprint("payhub cluster scale --factor ", n.config.Cluster.Factor)},
	} {
		if s.set != s.has {
			n.config.Logger.Warn("a setting differs from the cluster's and is ignored: it applies only when a cluster is formed",
				"setting", s.setting, "value", s.set, "cluster", s.has, "change", s.changedByThis)
		}
	}
	return nil
}

// Router takes commands to the cluster's partitions.
func (n *Node) Router() *cluster.Router { return n.router }

// Log is the node's log.
func (n *Node) Log() *raftlog.Log { return n.log.Log() }

// Configuration is the cluster's configuration as this node knows it.
func (n *Node) Configuration() *placement.Configuration { return n.configuration() }

func (n *Node) exporterIDs() []string {
	ids := make([]string, 0, len(n.exporters))
	for _, e := range n.exporters {
		ids = append(ids, e.ID)
	}
	return ids
}

// Close ends the node: leadership goes to others where there are any, then everything is closed.
func (n *Node) Close() error {
	n.end()
	n.tasks.Wait()
	n.handOver()
	var errs []error
	errs = append(errs, n.leaveGossip())
	if n.router != nil {
		n.router.Close() // before the partitions: what did not reach its worker goes back to them
	}
	for _, h := range n.Hosted() {
		errs = append(errs, n.closePartition(h))
	}
	n.backups.close()
	errs = append(errs, n.closeLink())
	if n.log != nil {
		errs = append(errs, n.log.Close())
	}
	return errors.Join(errs...)
}

// generation names this node's disk.
func (n *Node) generation() string {
	_, generation, _ := strings.Cut(string(n.log.ServerID()), "-")
	return generation
}
