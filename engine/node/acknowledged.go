package node

import (
	"cmp"
	"slices"
	"strings"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/record"
)

// Acknowledged is what the log knows of an exporter: how far it has delivered the records of a partition.
type Acknowledged struct {
	ExporterID  string
	PartitionID int32
	// Position is that of the last record that is surely delivered.
	Position int64
	// Metadata is what the exporter keeps with it.
	Metadata []byte
}

// Acknowledged tells of the partitions that this node leads, in their order.
func (n *Node) Acknowledged() (all []Acknowledged) {
	for _, h := range n.Hosted() {
		all = append(all, h.exporting.acknowledged()...)
	}
	return all
}

// acknowledged is what the exporters of the partition have acknowledged; none while another node leads it.
func (x *exporting) acknowledged() (all []Acknowledged) {
	x.acked.Lock()
	defer x.acked.Unlock()
	for id, at := range x.known {
		if !strings.HasSuffix(id, gapSuffix) {
			all = append(all, Acknowledged{id, x.partition, at.Record, at.Metadata})
		}
	}
	slices.SortFunc(all, func(a, b Acknowledged) int { return cmp.Compare(a.ExporterID, b.ExporterID) })
	return all
}

// IsDrained reports whether an acknowledgement covers all that its partition had committed before the call. Only the leader can tell.
func (n *Node) IsDrained(a Acknowledged) bool {
	h := n.partition(a.PartitionID)
	if h == nil {
		return false
	}
	works := func(s export.Status) bool { return s.ID == a.ExporterID && s.Failure == "" }
	if !slices.ContainsFunc(h.Exporters(), works) || h.Replica.Confirm(h.Replica.Term()) != nil {
		return false
	}
	h.exporting.acked.Lock()
	known := h.exporting.known[a.ExporterID]
	h.exporting.acked.Unlock()
	if known.Record != a.Position {
		return false
	}
	_, err := h.Replica.Read(n.ctx, known.Index+1, func(_ uint64, entry []byte) error {
		batch, err := record.DecodeBatch(entry)
		if err != nil {
			return err
		}
		isPending := func(r record.Record) bool { return r.Position > a.Position && r.ValueType != record.ExporterValue }
		if slices.ContainsFunc(batch.Records, isPending) {
			return errFound
		}
		return nil
	})
	return err == nil
}
