package node

import (
	"context"
	"errors"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// ExporterLag is how far an exporter is behind in a partition that this node leads.
type ExporterLag struct {
	export.Status
	// Wanted is what operators want of it (record.ExporterStatus).
	Wanted string
	// Behind is how many records it has not surely delivered, and Held how many bytes of the log are kept for it.
	Behind, Held int64
}

// ExporterLags tells of each exporter of the partition, in the order of the settings; none while another node leads.
func (h *Hosted) ExporterLags() []ExporterLag {
	statuses := h.Exporters()
	if len(statuses) == 0 {
		return nil
	}
	lags := make([]ExporterLag, 0, len(statuses))
	err := h.Replica.ReadState(func(view *state.View) {
		last := position(view)
		for _, s := range statuses {
			lags = append(lags, ExporterLag{Status: s, Wanted: view.ExporterStatus(s.ID), Behind: max(0, last-s.Flushed)})
		}
	})
	if err != nil { // This node no longer holds the partition, so it must not say that an exporter has caught up.
		return nil
	}
	for i := range lags {
		if lag := &lags[i]; record.HoldsLog(lag.Wanted) {
			lag.Held = h.Replica.KeptFor(lag.ID)
			if lag.Behind > 0 && lag.Waiting == 0 {
				lag.Waiting = h.timeAfter(lag.Status)
			}
		}
	}
	return lags
}

// errFound ends a reading of the log.
var errFound = errors.New("found")

// timeAfter is when the first record was decided that an exporter has not delivered; 0: there is none. It is asked for
// exporters that do not even take records: those that are paused, or cannot connect.
func (h *Hosted) timeAfter(s export.Status) (timestamp int64) {
	_, _ = h.Replica.Read(context.Background(), max(1, s.Index), func(_ uint64, entry []byte) error {
		batch, err := record.DecodeBatch(entry)
		if err != nil {
			return err
		}
		for i := range batch.Records {
			if r := &batch.Records[i]; r.Position > s.Flushed && r.ValueType != record.ExporterValue {
				timestamp = r.Timestamp
				return errFound
			}
		}
		return nil
	})
	return timestamp
}
