package node

import (
	"cmp"
	"slices"
	"strings"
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
