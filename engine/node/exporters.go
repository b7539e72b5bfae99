package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

const manageExporter = "partition.exporter"

// exporterIs reports whether the state of this replica can be read, and gives an exporter this status.
func (h *Hosted) exporterIs(id, status string) bool {
	var stored string
	err := h.Replica.ReadState(func(view *state.View) { stored = view.ExporterStatus(id) })
	return err == nil && stored == status
}

// exporterChange is what is asked of a partition's leader.
type exporterChange struct {
	Partition int32  `json:"partition"`
	ID        string `json:"id"`
	Status    string `json:"status"`
	// From is the exporter whose position one that is enabled begins with; "": it begins with what comes from now on.
	From string `json:"from,omitempty"`
}

// SetExporter has an exporter enabled, paused, disabled, deleted or given up (record.ExporterStatus) in all partitions, for
// good: restarts and other leaders keep to it. One that was disabled begins with what comes from then on, or where the exporter
// from is; one that was given up goes on where it was, as far as the log still has that. Records that it skips
// are recorded as an export.Gap. What did not reach every partition is
// an error, and is to be repeated.
func (n *Node) SetExporter(ctx context.Context, id, status, from string) error {
	known := n.exporterIDs()
	for _, one := range []string{id, from} {
		if one != "" && !slices.Contains(known, one) && status != record.ExporterDeleted {
			return refuse(FaultUnknown, "there is no exporter %s in the settings of this node (there are: %s)", one, strings.Join(known, ", "))
		}
	}
	c := n.configuration()
	if c == nil {
		return refuse(FaultUnavailable, "the cluster is not formed yet")
	}
	var errs []error
	for _, p := range c.Partitions {
		if err := n.askLeader(ctx, p.ID, manageExporter, exporterChange{p.ID, id, status, from}, nil); err != nil {
			errs = append(errs, fmt.Errorf("partition %d: %w", p.ID, err))
		}
	}
	if err := errors.Join(errs...); err != nil {
		return refuse(FaultUnavailable, "%v (repeat it)", err)
	}
	return nil
}

// exporterHere changes an exporter of a partition that this node leads: in the log first, then what runs.
func (n *Node) exporterHere(ctx context.Context, _ string, body []byte) ([]byte, error) {
	var c exporterChange
	if err := json.Unmarshal(body, &c); err != nil {
		return nil, err
	}
	h, err := n.led(c.Partition)
	if err != nil {
		return nil, err
	}
	var begin *export.Position
	if c.Status == record.ExporterEnabled {
		if begin, err = h.reposition(ctx, c); err != nil {
			return nil, err
		}
	}
	answer, err := h.Partition.Submit(ctx, record.NewCommand(-1, record.ExporterStatusSet, &record.ExporterStatus{ExporterID: c.ID, Status: c.Status}))
	if err != nil {
		return nil, err
	}
	if answer.IsRejection() {
		return nil, errors.New(answer.RejectionReason)
	}
	h.changeExporter(c.ID, c.Status, begin)
	return nil, nil
}
