package backup

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/payhub/payhub/engine/cluster/placement"
	"github.com/payhub/payhub/engine/dataformat"
	"github.com/payhub/payhub/engine/raftlog"
)

// Target is the node of a new cluster that a backup is restored to.
type Target struct {
	// Data is its data folder, empty or not there yet.
	Data string
	// Node is its number, of Size nodes numbered from 0; Factor of them have each partition.
	Node         int32
	Size, Factor int
	// Members are the ids of the Size nodes in ascending order, which may have gaps. If it is nil, the ids are 0 to Size-1.
	Members []int32
	// Zones are where the nodes stand, in the order of their numbers; nil: the cluster has no zones.
	Zones []string
	// Partitions is how many partitions the cluster shall have, which must be as many as the backup has; 0:
	// as many.
	Partitions int32
	// By is who restores, as readers of the audit stream are told.
	By string
	// Cleared means that the caller has removed the old node's state from Data, and wants to keep the files that are left.
	Cleared bool
}

// Note is what a restored data folder remembers: the file restored.json.
type Note struct {
	Format int `json:"format"`
	// ID and Attempt are the backup's, ClusterID is the cluster it was of.
	ID        int64  `json:"backupId"`
	Attempt   string `json:"attempt"`
	ClusterID string `json:"clusterId"`
	// The new cluster's shape, on which it depends which node has which partition.
	Node   int32    `json:"nodeId"`
	Size   int      `json:"clusterSize"`
	Factor int      `json:"replicationFactor"`
	Zones  []string `json:"zones,omitempty"`
	// Members are those of the [Target]. If there are any, they and Factor replace the nodes' settings.
	Members []int32 `json:"members,omitempty"`
	// Partitions is how many there are, MessagePartitions what correlation keys are spread over.
	Partitions        int32 `json:"partitions"`
	MessagePartitions int32 `json:"messagePartitions"`
	// ConfigurationVersion is that of the first configuration of the new cluster: of a lineage of its own,
	// above all that the old one had at the backup.
	ConfigurationVersion int64 `json:"configurationVersion"`
	// At is when it was restored, in ms since the epoch, and By who did it; Own are the partitions of this node.
	At  int64      `json:"at"`
	By  string     `json:"by,omitempty"`
	Own []Restored `json:"own"`
	// BackupAt is when the backup was taken, in ms since the epoch. Earlier releases did not note it.
	BackupAt int64 `json:"backupAt,omitempty"`
	// DataFormat is the one that the old cluster wrote. Releases up to data format 8 did not note it.
	DataFormat int `json:"dataFormat,omitempty"`
}

// Restored is where a restored partition begins.
type Restored struct {
	Partition int32 `json:"partitionId"`
	// Position is the last record in the backup: later ones are written anew, under positions that the old
	// cluster may have used for others. Index and Hash are where the two logs part.
	Position int64  `json:"position"`
	Index    uint64 `json:"index"`
	Hash     string `json:"hash"`
	Bytes    int64  `json:"bytes"`
}

// NoteName is the file of the [Note] in a data folder.
const NoteName = "restored.json"

const (
	arriving  = "arriving" // folder in the data folder for what is on its way
	retryText = "empty it, or name another one"
)

// Restore fills the data folder of a node that is not running with the partitions that the new
// cluster will have on it. now is in ms since the epoch. When it fails, the data folder is left
// empty. Errors: those that say what does not fit, ErrNotFound, *DamagedError, *NewerFormatError,
// *dataformat.UnreadableError, those of store and disk.
func Restore(ctx context.Context, s Store, id int64, t Target, now int64) (Note, error) {
	c, err := ReadCluster(ctx, s, id)
	if err != nil {
		return Note{}, fmt.Errorf("backup %d in %s: %w", id, s, err)
	}
	note, own, err := t.Plan(c)
	if err != nil {
		return Note{}, err
	}
	if err := t.Check(ctx, s, id); err != nil {
		return Note{}, err
	}
	note.At = now
	if note.DataFormat, err = dataFormatOf(ctx, s, &c); err != nil {
		return note, err
	}
	if err := os.RemoveAll(filepath.Join(t.Data, arriving)); err != nil { // An interrupted restore leaves it.
		return note, err
	}
	if err = note.fill(ctx, s, &c, t.Data, own); err != nil {
		err = errors.Join(err, clear(t.Data))
	}
	return note, err
}

// dataFormatOf reads every partition, because a raise may have reached only some of them, and all nodes must get the same result.
func dataFormatOf(ctx context.Context, s Store, c *Cluster) (int, error) {
	var configuration struct {
		Format int `json:"format"`
	}
	_ = json.Unmarshal(c.Configuration, &configuration) // Without a configuration, the partitions decide.
	newest := configuration.Format
	for partition := int32(1); partition <= c.Partitions; partition++ {
		m, err := ReadManifest(ctx, s, c, partition)
		if err != nil {
			return 0, err
		}
		if err := dataformat.Known().Check(fmt.Sprintf("partition %d in backup %d", partition, c.ID), m.DataFormat, ""); err != nil {
			return 0, err
		}
		newest = max(newest, m.DataFormat)
	}
	return newest, dataformat.Known().Check(fmt.Sprint("backup ", c.ID), newest, "")
}

// Plan returns the note that a restore of a backup begins with, and the partitions that the node gets.
func (t Target) Plan(c Cluster) (Note, []int32, error) {
	note := Note{
		Format: format, ID: c.ID, Attempt: c.Attempt, ClusterID: c.ClusterID,
		Node: t.Node, Size: t.Size, Factor: t.Factor, Zones: t.Zones, Members: t.Members,
		Partitions: c.Partitions, MessagePartitions: c.MessagePartitions, By: t.By, BackupAt: c.Created,
		ConfigurationVersion: (c.ConfigurationVersion/placement.Lineage + 1) * placement.Lineage,
	}
	own, err := t.own(&c, note.NodeIDs())
	return note, own, err
}

// Check returns an error if a backup is not complete, or if the data folder is in the way. It changes nothing.
func (t Target) Check(ctx context.Context, s Store, id int64) error {
	status, err := ReadStatus(ctx, s, id, Working{})
	if err == nil && status.State != Completed {
		err = fmt.Errorf("backup %d in %s is %s and cannot be restored: %s", id, s, status.State, status.FailureReason)
	}
	if err == nil && !t.Cleared {
		err = t.empty()
	}
	return err
}

// own lists the partitions that the new cluster will have on the node.
func (t Target) own(c *Cluster, ids []int32) (own []int32, err error) {
	if t.Partitions != 0 && t.Partitions != c.Partitions {
		return nil, fmt.Errorf("backup %d has %d partitions, and the new cluster would have %d: the number must be the same (add partitions "+
			"afterwards with payhub cluster scale --partitions)", c.ID, c.Partitions, t.Partitions)
	}
	if len(t.Members) > 0 && (len(ids) != t.Size || !slices.Contains(ids, t.Node)) {
		return nil, fmt.Errorf("node %d of %d nodes does not match the members %v", t.Node, t.Size, ids)
	}
	if !slices.Contains(ids, t.Node) {
		return nil, fmt.Errorf("node %d: the nodes of a cluster of %d are numbered 0 to %d", t.Node, t.Size, t.Size-1)
	}
	if len(t.Zones) != 0 && len(t.Zones) != t.Size {
		return nil, fmt.Errorf("%d zones are named for %d nodes: name the zone of each node, in their order", len(t.Zones), t.Size)
	}
	members := make([]placement.Member, t.Size)
	for i := range members {
		members[i] = placement.Member{Node: ids[i], Generation: "restored"}
		if len(t.Zones) > 0 {
			members[i].Zone = t.Zones[i]
		}
	}
	formed, err := placement.Form(c.ClusterID, members, int(c.Partitions), t.Factor)
	if err != nil {
		return nil, err
	}
	for _, p := range formed.Partitions {
		if _, here := p.On(t.Node); here {
			own = append(own, p.ID)
		}
	}
	return own, nil
}

// empty refuses a data folder in which something is.
func (t Target) empty() error {
	entries, err := os.ReadDir(t.Data)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	case len(entries) > 0:
		return fmt.Errorf("the data folder %s is not empty: there is %s in it (%s)", t.Data, entries[0].Name(), retryText)
	}
	return nil
}

// clear empties a data folder after a restore that failed.
func clear(data string) error {
	return errors.Join(os.RemoveAll(filepath.Join(data, arriving)), os.RemoveAll(filepath.Join(data, "partitions")))
}

// fill restores the partitions and notes it when all of them stand.
func (n *Note) fill(ctx context.Context, s Store, c *Cluster, data string, own []int32) error {
	damage := collected{}
	for _, partition := range own {
		r, err := restorePartition(ctx, s, c, data, partition)
		switch {
		case isDamage(err):
			damage.add(err)
		case err != nil:
			return err
		}
		n.Own = append(n.Own, r)
	}
	if err := damage.err(); err != nil {
		return err
	}
	if err := os.MkdirAll(data, 0o755); err != nil { // a node may have no partition
		return err
	}
	if err := os.RemoveAll(filepath.Join(data, arriving)); err != nil {
		return err
	}
	return writeDocument(ctx, Folder(data), NoteName, n)
}

// restorePartition brings a partition into the data folder.
func restorePartition(ctx context.Context, s Store, c *Cluster, data string, partition int32) (r Restored, err error) {
	m, err := ReadManifest(ctx, s, c, partition)
	if err != nil {
		return r, err
	}
	dir := filepath.Join(data, arriving, fmt.Sprint(partition))
	if err := Download(ctx, s, &m, dir); err != nil {
		return r, err
	}
	info, err := raftlog.ReadCheckpoint(dir)
	if err != nil {
		return r, err
	}
	if info.Index != m.Index || info.Hash != m.Hash {
		return r, &DamagedError{Objects: []string{manifestName(c.ID, partition)}, Reason: fmt.Sprintf("it lists entry %d with hash %s, but the files have entry %d with hash %s",
			m.Index, m.Hash, info.Index, info.Hash)}
	}
	if err := raftlog.Restore(data, uint16(partition), dir); err != nil {
		return r, err
	}
	r = Restored{Partition: partition, Position: m.Position, Index: m.Index, Hash: m.Hash, Bytes: m.Bytes()}
	return r, os.RemoveAll(dir)
}

// ReadNote reads what a data folder was restored from; nil if it was not. Errors: *NewerFormatError, *DamagedError,
// those of the disk.
func ReadNote(data string) (*Note, error) {
	n := &Note{}
	err := readDocument(context.Background(), Folder(data), NoteName, n)
	if errors.Is(err, ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("%s in %s: %w", NoteName, data, err)
	}
	return n, nil
}

// Zone is where a node of the new cluster stands.
func (n *Note) Zone(node int32) string {
	if i := slices.Index(n.NodeIDs(), node); i >= 0 && i < len(n.Zones) {
		return n.Zones[i]
	}
	return ""
}

// NodeIDs lists the nodes of the new cluster in ascending order.
func (n *Note) NodeIDs() []int32 {
	ids := slices.Clone(n.Members)
	if len(ids) == 0 {
		for id := range int32(n.Size) {
			ids = append(ids, id)
		}
	}
	return ids
}

// NodeSettings are the settings of a node that must match its restored data folder.
type NodeSettings struct {
	Data, Zone                     string
	Node, Size, Factor, Partitions int
}

// CheckSettings returns why a node with some settings cannot form the new cluster.
func (n *Note) CheckSettings(s NodeSettings) error {
	if len(n.Members) > 0 {
		s.Size, s.Factor = n.Size, n.Factor
	}
	if s.Partitions == int(n.MessagePartitions) { // The setting stays as it is when partitions are added.
		s.Partitions = int(n.Partitions)
	}
	switch {
	case int(n.Node) != s.Node:
		return fmt.Errorf("the data folder %s was restored for node %d, but this is node %d (correct engine.nodeId or engine.data)",
			s.Data, n.Node, s.Node)
	case n.Size != s.Size, n.Factor != s.Factor, int(n.Partitions) != s.Partitions:
		return fmt.Errorf("the data folder %s was restored for %d nodes, %d partitions and %d copies of each, but engine.clusterSize is %d, "+
			"engine.partitions %d and engine.replicationFactor %d (correct the settings, or restore again)",
			s.Data, n.Size, n.Partitions, n.Factor, s.Size, s.Partitions, s.Factor)
	case n.Zone(n.Node) != s.Zone:
		return fmt.Errorf("the data folder %s was restored for the zone %q, but engine.zone is %q "+
			"(correct the setting, or restore again with the zones of all nodes)", s.Data, n.Zone(n.Node), s.Zone)
	}
	return nil
}

// Has tells whether a partition was restored to this node.
func (n *Note) Has(partition int32) bool {
	return slices.ContainsFunc(n.Own, func(r Restored) bool { return r.Partition == partition })
}

// String says what all nodes of the new cluster must have in common.
func (n *Note) String() string {
	text := fmt.Sprintf("backup %d (%s)", n.ID, n.Attempt)
	if len(n.Members) > 0 {
		text += fmt.Sprint(" for the nodes ", n.Members)
	}
	if len(n.Zones) > 0 {
		text += " with the zones " + strings.Join(n.Zones, ",")
	}
	return text
}
