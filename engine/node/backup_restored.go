package node

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/payhub/payhub/engine/backup"
	"github.com/payhub/payhub/engine/cluster/placement"
	"github.com/payhub/payhub/engine/core"
	"github.com/payhub/payhub/engine/dataformat"
	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/raftlog"
)

// readRestored reads what the data folder was restored from, and refuses settings that do not go with it
// while the new cluster is not formed.
func (n *Node) readRestored() (err error) {
	if n.backups.restored, err = backup.ReadNote(n.config.Data); err != nil || n.backups.restored == nil || n.configuration() != nil {
		return err
	}
	note, c := n.backups.restored, &n.config.Cluster
	err = note.CheckSettings(backup.NodeSettings{
		Data: n.config.Data, Zone: n.config.Zone, Node: int(n.config.ID), Size: c.Size, Factor: c.Factor, Partitions: c.Partitions,
	})
	c.Size, c.Factor, c.Partitions = note.Size, note.Factor, int(note.Partitions)
	return err
}

// founderIDs lists the nodes that form the cluster. Those of a restored cluster may have gaps, where nodes were replaced or removed.
func (n *Node) founderIDs() []int32 {
	if n.backups.restored != nil {
		return n.backups.restored.NodeIDs()
	}
	return (&backup.Note{Size: n.config.Cluster.Size}).NodeIDs()
}

// predatesRestore reports whether a configuration is the lost cluster's. A node that was not restored may still spread it.
func (n *Node) predatesRestore(c *placement.Configuration) bool {
	return n.backups.restored != nil && c.Version < n.backups.restored.ConfigurationVersion
}

// isOfLostCluster reports whether a server is missing from a cluster that was restored or recovered. The terms of the lost cluster may be
// higher than the new ones, so such a server would get the commands in place of the real leader.
func isOfLostCluster(c *placement.Configuration, server string) bool {
	return followsLoss(c) && !slices.ContainsFunc(c.Members, func(m placement.Member) bool { return m.ServerID() == server })
}

// followsLoss reports whether a cluster was ever restored or recovered. c may be nil.
func followsLoss(c *placement.Configuration) bool { return c != nil && c.Version >= placement.Lineage }

// restoredFrom is what all nodes of a cluster that is formed must have been restored from; "": they are new.
func (n *Node) restoredFrom() string {
	if n.backups.restored == nil {
		return ""
	}
	return n.backups.restored.String()
}

// formedFrom makes the first configuration of this cluster out of that of a new one. If it was restored, its versions are above all
// that the old cluster had when the backup was made, whose configuration is in the log of partition 1; correlation
// keys stay where they are.
func (n *Node) formedFrom(c *placement.Configuration) *placement.Configuration {
	c.Program, c.Format = n.config.Program.Version, n.firstFormat()
	if n.backups.restored == nil {
		return c
	}
	c.Version, c.MessagePartitions = n.backups.restored.ConfigurationVersion, n.backups.restored.MessagePartitions
	return c
}

// firstFormat is the data format that the cluster is formed with. A restored cluster keeps that of its backup if this program writes it,
// so that a restore does not end the rollback of an upgrade.
func (n *Node) firstFormat() int {
	if note := n.backups.restored; note != nil && note.DataFormat >= dataformat.OldestWritten {
		return note.DataFormat
	}
	return dataformat.Known().Newest
}

// restoredAs says for exporters what a partition began with on this node; nil: it was not restored here.
func (n *Node) restoredAs(partition int32) *export.Restored {
	note := n.backups.restored
	if note == nil {
		return nil
	}
	for _, r := range note.Own {
		if r.Partition == partition {
			return &export.Restored{Backup: note.ID, Position: r.Position, Time: note.At, By: note.By, Partitions: note.Partitions}
		}
	}
	return nil
}

// positionAfterBackup returns the first position after the backup of a partition.
func (n *Node) positionAfterBackup(partition int32) int64 {
	if restored := n.restoredAs(partition); restored != nil {
		return max(restored.Position, 0) + 1
	}
	return core.RestoredElsewhere
}

// restoreNote says what the data folder was restored from. It is zero if the folder was not restored.
func (n *Node) restoreNote() backup.Note {
	if n.backups.restored == nil {
		return backup.Note{}
	}
	return *n.backups.restored
}

// isRestored tells whether a partition was restored here and not opened since: it begins with the members that the
// configuration has, as in a formation.
func (n *Node) isRestored(partition int32) bool {
	return n.backups.restored != nil && raftlog.Restored(n.config.Data, uint16(partition))
}

// SetAside moves the engine's own files in a data folder into a new folder there, so that a backup can be restored in their place. It
// returns that folder, or "" if there was nothing to move. It fails while a node uses the data.
func SetAside(data string) (to string, err error) {
	if err := os.MkdirAll(data, 0o700); err != nil {
		return "", err
	}
	if to, err = raftlog.MoveAside(data); err != nil {
		return "", err
	}
	for _, name := range []string{copyName, peersName, pausesName, damageNote, copiesName, backup.NoteName} {
		if err := os.Rename(filepath.Join(data, name), filepath.Join(to, name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return "", err
		}
	}
	if os.Remove(to) == nil { // It was empty.
		return "", nil
	}
	return to, nil
}
