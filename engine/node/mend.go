package node

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/payhub/payhub/engine/cluster/placement"
	"github.com/payhub/payhub/engine/raftlog"
)

// stateNote is the file that says what was found wrong with the state of a partition. It lies beside the partition's folder, so
// that it can be the last thing to go.
func stateNote(data string, partition int32) string {
	return filepath.Join(data, "partitions", fmt.Sprint(partition, ".", damageNote))
}

// openWhole opens this node's copy of a partition, or an empty one in place of a damaged one. The node's other partitions keep
// their votes, so nodes that are damaged in different partitions mend each other. Errors: *joinsLaterError, and those of the disk.
func (n *Node) openWhole(c *placement.Configuration, wanted placement.Hosting) (*Hosted, error) {
	id := wanted.Partition
	note := stateNote(n.config.Data, id)
	text, err := os.ReadFile(note)
	found := strings.TrimSpace(string(text))
	switch {
	case absent(err):
		h, err := n.openPartition(id, n.voters(c, wanted))
		if damage, ok := errors.AsType[*raftlog.DamagedError](err); !ok || damage.StateOf == 0 {
			return h, err
		}
		found = err.Error()
	case err != nil:
		return nil, fmt.Errorf("read the corruption marker of partition %d: %w", id, err)
	default:
		found += "; if the data is whole again, remove " + note
	}
	if err := n.dropDamaged(id, found); err != nil {
		err = fmt.Errorf("this node's replica is corrupt and was not replaced: %w (%s). Cause: %s", err, repairPage, found)
		if p, _ := c.Partition(id); len(p.Replicas) < 3 { // the others are no majority: waiting for them is of no use
			return nil, fmt.Errorf("partition %d: %w", id, err)
		}
		return nil, &joinsLaterError{id, err}
	}
	return n.openPartition(id, nil) // its leader adds it, as the configuration says, and gives it a vote when it has caught up
}

// dropDamaged sets this node's copy of a partition aside. It gives up its vote first, since an empty copy with a vote could elect a
// leader that lacks what was acknowledged. That takes a majority of whole copies: without one, the damaged copy stays where it is.
func (n *Node) dropDamaged(id int32, found string) error {
	if n.config.single() {
		return errSingleDamaged
	}
	if err := n.roomBeside(filepath.Join(n.config.Data, "partitions", fmt.Sprint(id))); err != nil {
		return err
	}
	if err := n.askLeader(n.ctx, id, manageLeave, memberRequest{Partition: id, Server: string(n.log.ServerID())}, nil); err != nil {
		return err
	}
	aside, err := setNotedAside(stateNote(n.config.Data, id), found, func() (string, error) { return n.log.MovePartitionAside(uint16(id)) })
	if err == nil {
		n.config.Logger.Error("this node's replica was corrupt: it was moved aside and is rebuilt from the other replicas",
			"partition", id, "folder", aside, "found", found)
	}
	return err
}
