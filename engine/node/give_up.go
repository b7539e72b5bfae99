package node

import (
	"context"
	"slices"

	"github.com/payhub/payhub/engine/record"
)

// keepRoom gives up an exporter when the log that is kept for it is about to stop new work. now is what this look found, last
// what the one before did. Each look gives up one at most, and the next ones see whether that was enough.
func (n *Node) keepRoom(ctx context.Context, now, last Space) {
	switch pauses := n.paused(); {
	case now.Free >= nearlyFull*now.Watermark:
		return
	case now.Free > last.Free || now.Held < last.Held: // room is being made: by an exporter that catches up, or where one was given up
		return
	case now.Free == last.Free && now.Free >= now.Watermark: // nothing comes
		return
	case pauses.Exporting || pauses.KeepLog: // an operator keeps the log, whatever exporters have
		return
	}
	kept := n.logKept()
	id := burden(n.exporters, kept, int64(now.Watermark/4))
	if id == "" {
		return
	}
	log := n.config.Logger.With("exporter", id, "keptMiB", kept[id]>>20, "freeMiB", now.Free>>20)
	if err := n.SetExporter(ctx, id, record.ExporterGivenUp, ""); err != nil {
		log.Error("the log kept for an exporter is about to fill the disk, and the exporter could not be disabled; retrying", "error", err)
		return
	}
	log.Error("an exporter was disabled to keep accepting work: the log kept for it was about to fill the disk. Its destination lacks the records that were not " +
		"delivered, and gets nothing until an operator enables the exporter (see docs/guides/integrate/audit.md)")
}

// burden is the exporter that the most of the log is kept for; "" if giving it up gives back less than worth, because the log
// is kept for a required one all the same.
func burden(exporters []Exporter, kept map[string]int64, worth int64) (id string) {
	least := worth
	for _, e := range exporters {
		if e.Required {
			least = max(least, kept[e.ID]+worth)
		}
	}
	for _, e := range exporters {
		if !e.Required && kept[e.ID] >= least && (id == "" || kept[e.ID] > kept[id]) {
			id = e.ID
		}
	}
	return id
}

// givenUp are the exporters that were given up for room on a disk, and that nobody has enabled since.
func (n *Node) givenUp() (ids []string) {
	for _, e := range n.exporters {
		if slices.ContainsFunc(n.Hosted(), func(h *Hosted) bool { return h.exporterIs(e.ID, record.ExporterGivenUp) }) {
			ids = append(ids, e.ID)
		}
	}
	return ids
}
