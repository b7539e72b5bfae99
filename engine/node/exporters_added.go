package node

import (
	"context"
	"fmt"
	"slices"

	"github.com/payhub/payhub/engine/core"
	"github.com/payhub/payhub/engine/partition"
	"github.com/payhub/payhub/engine/record"
)

// copyExporterStatuses gives an added partition the exporter statuses of the coordinator's partition. A copy can overwrite a
// concurrent SetExporter. That changes the coordinator's partition first, so the copy is repeated until its source is unchanged.
func (n *Node) copyExporterStatuses(ctx context.Context, to int32) error {
	source, err := n.led(coordinatorPartition)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, registerWait)
	defer cancel()
	var copied []record.ExporterStatus
	for {
		var statuses []record.ExporterStatus
		err := source.Partition.Query(ctx, func(m partition.Machine) { statuses = m.(*core.Core).ExporterStatuses() })
		if err != nil || slices.Equal(statuses, copied) {
			return err
		}
		for _, s := range statuses {
			change := exporterChange{Partition: to, ID: s.ExporterID, Status: s.Status}
			if err := n.askLeader(ctx, to, manageExporter, change, nil); err != nil {
				return fmt.Errorf("set the status of the exporter %s on partition %d: %w", s.ExporterID, to, err)
			}
		}
		copied = statuses
	}
}

// release starts the enabled exporters that were held.
func (x *exporting) release() {
	if !x.held.Swap(false) {
		return
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	x.settle()
}
