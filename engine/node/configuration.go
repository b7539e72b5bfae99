package node

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"github.com/payhub/payhub/engine/cluster/placement"
	"github.com/payhub/payhub/engine/dataformat"
	"github.com/payhub/payhub/internal/platform/atomicfile"
)

const (
	// copyName is the node's copy of the cluster's configuration, in its data folder.
	copyName = "cluster.json"
	// configurationFact is the name by which gossip spreads it.
	configurationFact = "configuration"
)

// configuration is the newest configuration that this node knows, nil before the cluster is formed.
func (n *Node) configuration() *placement.Configuration { return n.current.Load() }

// absent tells whether there is no such file in the data folder. That this is no folder is said by who makes it.
func absent(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR)
}

// readCopy reads the node's copy of the configuration; none is no error.
func (n *Node) readCopy() error {
	name := filepath.Join(n.config.Data, copyName)
	document, err := os.ReadFile(name)
	if absent(err) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("read the cluster's configuration: %w", err)
	}
	c, err := placement.Decode(document, n.config.Program.Formats)
	if errors.As(err, new(*dataformat.UnreadableError)) {
		return fmt.Errorf("%s: %w", name, err)
	}
	if err != nil {
		return fmt.Errorf("%s: %w (restore it from another node's data folder)", name, err)
	}
	if c.ClusterID != n.config.Cluster.ID {
		return fmt.Errorf("the data folder %s belongs to the cluster %q, but engine.clusterId is %q (correct one of them)",
			n.config.Data, c.ClusterID, n.config.Cluster.ID)
	}
	n.current.Store(c)
	return nil
}

// adopt takes over a configuration if it is newer than what the node knows: it is on disk before
// anything follows from it.
func (n *Node) adopt(c *placement.Configuration) error {
	n.adopting.Lock()
	defer n.adopting.Unlock()
	now := n.configuration()
	if now != nil && c.Version <= now.Version {
		return nil
	}
	if c.ClusterID != n.config.Cluster.ID {
		return fmt.Errorf("a configuration of the cluster %q is not for this cluster %q", c.ClusterID, n.config.Cluster.ID)
	}
	if err := n.log.RaiseFormat(c.Format); err != nil {
		return err
	}
	document := c.Encode()
	if err := atomicfile.Write(filepath.Join(n.config.Data, copyName), document); err != nil {
		return fmt.Errorf("write the cluster's configuration: %w", err)
	}
	n.current.Store(c)
	if now != nil && c.Format > now.Format {
		n.config.Logger.Info("the cluster writes a newer data format from now on", "format", c.Format, "neededVersion", c.Program)
	}
	n.spread(c)
	if n.abandoned(c) {
		n.config.Fatal(&AbandonedError{string(n.log.ServerID())})
	}
	wake(n.reconfigured)
	n.coordinator.wake()
	return nil
}

// spread tells the router and the other nodes what the configuration is.
func (n *Node) spread(c *placement.Configuration) {
	n.configured(c)
	n.reviewLeaders(c)
	n.tell(configurationFact, uint64(c.Version), c.Encode())
}

// heard takes a fact that gossip brought.
func (n *Node) heard(version uint64, document []byte) {
	if now := n.configuration(); now != nil && version <= uint64(now.Version) {
		return
	}
	c, err := placement.Decode(document, n.config.Program.Formats)
	if err == nil && !n.predatesRestore(c) {
		err = n.adopt(c)
	}
	if err != nil {
		n.config.Logger.Error("rejected a cluster configuration from another node", "version", version, "error", err)
	}
}

// wake makes a channel of room 1 ready without waiting.
func wake(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
