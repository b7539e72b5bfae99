package webhook

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/hub/internal/records/register"
)

// A register only grows, and is read in one message. So a full one is compacted into the next generation, in repeatable steps:
//
//  1. An entry closes the register, and names its successor.
//  2. The successor gets a snapshot, in one entry or several.
//  3. The tenant's index names the successor, which accepts changes from then on.
//  4. The closed register is left to expire.
const (
	generationLength = 200
	// keptChanges is how many of the latest changes a snapshot keeps beside the webhooks, so that repeated requests are recognized.
	keptChanges = 100
	// maxSnapshotEntry stays below the 64 KiB that the engine allows for one entry.
	maxSnapshotEntry = 60 << 10

	firstGeneration = "all"
	generationIndex = "generations"
	entrySnapshot   = "snapshot"
	// entryNext is followed by the name of a generation.
	entryNext = "next "
)

type snapshot struct {
	Changes []webhook `json:"changes"`
}

func registerOf(engine register.Engine, tenant, name string) register.Register {
	return register.Register{Engine: engine, Key: sdk.OnceKey{Tenant: tenant, API: "webhooks", Key: name}}
}

// successor returns the last generation that a register names; empty if it names none.
func successor(entries []sdk.JournalEntry) string {
	for _, e := range slices.Backward(entries) {
		if name, names := strings.CutPrefix(e.Name, entryNext); names {
			return name
		}
	}
	return ""
}

// compact moves the webhooks to the next generation.
func (r *registry) compact(ctx context.Context) error {
	if r.next == "" {
		r.next = rand.Text() // after a restore, a number might name an outdated snapshot
		if err := r.Append(ctx, sdk.Append{Name: entryNext + r.next, Sequence: r.length + 1}); err != nil {
			return err
		}
	}
	next, index := registerOf(r.Engine, r.Key.Tenant, r.next), registerOf(r.Engine, r.Key.Tenant, generationIndex)
	if err := writeSnapshot(ctx, next, r.snapshot().Changes); err != nil {
		return err
	}
	if err := index.Append(ctx, register.Pin(), sdk.Append{Name: entryNext + r.next, Unique: true}); err != nil {
		return err
	}
	return r.Append(ctx, sdk.Append{Name: record.JournalUnpin, Unique: true})
}

// writeSnapshot appends the changes that a register lacks, in as many entries as they need. The changes are in order.
func writeSnapshot(ctx context.Context, to register.Register, changes []webhook) error {
	if err := to.Append(ctx, register.Pin()); err != nil {
		return err
	}
	entries, err := to.Read(ctx)
	if err != nil {
		return err
	}
	var written registry
	if err := written.fold(entries); err != nil {
		return err
	}
	if n := len(written.changes); n > 0 {
		changes = slices.DeleteFunc(changes, func(w webhook) bool { return w.Serial <= written.changes[n-1].Serial })
	}
	for sequence := written.length + 1; len(changes) > 0; sequence++ {
		n := fitting(changes)
		if err := to.Append(ctx, sdk.Append{Name: entrySnapshot, Variables: snapshot{changes[:n]}, Sequence: sequence}); err != nil {
			return err
		}
		changes = changes[n:]
	}
	return nil
}

// fitting returns how many of the first changes fit into one entry.
func fitting(changes []webhook) int {
	size := 0
	for i, w := range changes {
		text, _ := json.Marshal(w) // it was read from JSON
		if size += len(text) + 1; size > maxSnapshotEntry && i > 0 {
			return i
		}
	}
	return len(changes)
}

func (r *registry) snapshot() (s snapshot) {
	for i, change := range r.changes {
		latest := r.find(change.ID)
		isCurrent := !change.Deleted && change.Serial == latest.Serial
		if change.CreatedBy = latest.CreatedBy; latest.Deleted {
			change.URL, change.Headers = "", nil
		}
		if isCurrent || i >= len(r.changes)-keptChanges {
			s.Changes = append(s.Changes, change)
		}
	}
	return s
}
