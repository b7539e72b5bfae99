package node

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/payhub/payhub/engine/backup"
	"github.com/payhub/payhub/engine/raftlog"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// copiesName is the folder of copies that are on their way into the store.
const copiesName = "backups"

func (b *Backups) folder() string { return filepath.Join(b.n.config.Data, copiesName) }

// clean removes copies that an earlier process left.
func (b *Backups) clean() error { return os.RemoveAll(b.folder()) }

// taken is called when the partition has decided to take a checkpoint, before its next decision: it makes a
// copy out of hard links, which goes into the store beside everything else.
func (b *Backups) taken(h *Hosted, id int64) error {
	if b.config.Store == nil {
		return errors.New("backups are not configured on this node (set backup.store on all nodes)")
	}
	m := backup.Manifest{ID: id, Partition: h.ID, Node: b.n.config.ID, Version: b.n.config.Program.Zeebe, Created: time.Now().UnixMilli()}
	var needed int32
	err := h.Replica.ReadState(func(view *state.View) { m.Position, needed = position(view), highestPartition(view) })
	if err != nil {
		return err
	}
	c := copying{id, h.ID}
	b.set(c, true)
	dir := filepath.Join(b.folder(), fmt.Sprintf("%d-%d", id, h.ID))
	if m.Index, err = h.Replica.Checkpoint(dir); err == nil {
		var info raftlog.CheckpointInfo
		info, err = raftlog.ReadCheckpoint(dir)
		m.Hash, m.DataFormat = info.Hash, info.Format
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if !b.spawn(func() { b.deliver(c, m, needed, dir, err) }) {
		delete(b.copies, c)
		return errors.Join(err, errors.New("the node is ending"))
	}
	return err
}

// position is the last record that the partition has written.
func position(view *state.View) int64 { return view.Meta().NextPosition - 1 }

// highestPartition returns the highest partition that a partition's state has added, or still has commands for. Acknowledged commands
// do not count: an added partition gets the checkpoint's number with its deployments, and its acknowledgement forces the checkpoint.
func highestPartition(view *state.View) (highest int32) {
	if routing := view.Routing(); routing != nil {
		highest = routing.Partitions
	}
	view.Outbox(func(send *record.Send) bool {
		highest = max(highest, send.Partition)
		return true
	})
	return highest
}

func (b *Backups) set(c copying, working bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if working {
		b.copies[c] = true
	} else {
		delete(b.copies, c)
	}
}

// deliver brings a copy into the store, or notes why it is not there.
func (b *Backups) deliver(c copying, m backup.Manifest, needed int32, dir string, err error) {
	defer b.set(c, false)
	defer os.RemoveAll(dir)
	var uploaded int64
	if err == nil {
		uploaded, err = b.upload(m, needed, dir)
	}
	if err != nil {
		b.fail(c.ID, c.Partition, err.Error())
		return
	}
	b.n.config.Logger.Info("the partition is in the backup", "backup", c.ID, "partition", c.Partition, "position", m.Position,
		"uploadedBytes", uploaded, "took", time.Duration(time.Now().UnixMilli()-m.Created)*time.Millisecond)
}

// upload copies the files of a partition into the store, unless its state needs a partition that the backup lacks.
func (b *Backups) upload(m backup.Manifest, needed int32, dir string) (uploaded int64, err error) {
	c, err := backup.ReadCluster(b.end, b.config.Store, m.ID)
	if err != nil {
		return 0, fmt.Errorf("read what backup %d is of: %w", m.ID, err)
	}
	if c.ClusterID != b.n.config.Cluster.ID {
		return 0, fmt.Errorf("backup %d in %s is of the cluster %q", m.ID, b.config.Store, c.ClusterID)
	}
	if needed > c.Partitions {
		return 0, fmt.Errorf("partition %d was added after backup %d had begun (take another backup)", needed, m.ID)
	}
	m.Attempt = c.Attempt
	return backup.UploadInChain(b.end, b.config.Store, &c, m, dir, func() int64 { return time.Now().UnixMilli() })
}
