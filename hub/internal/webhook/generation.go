package webhook

import (
	"context"
	"crypto/rand"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/hub/internal/payments/register"
)

// A register only grows, and is read in one message. So a full one is compacted into the next generation, in repeatable steps:
//
//  1. An entry closes the register, and names its successor.
//  2. The successor gets a snapshot.
//  3. The tenant's index names the successor, which accepts changes from then on.
//  4. The closed register is left to expire.
const (
	generationLength = 200
	// keptChanges is how many of the latest changes a snapshot keeps beside the webhooks, so that repeated requests are recognized.
	keptChanges = 100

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
	if err := next.Append(ctx, register.Pin(), sdk.Append{Name: entrySnapshot, Variables: r.snapshot(), Unique: true}); err != nil {
		return err
	}
	if err := index.Append(ctx, register.Pin(), sdk.Append{Name: entryNext + r.next, Unique: true}); err != nil {
		return err
	}
	return r.Append(ctx, sdk.Append{Name: record.JournalUnpin, Unique: true})
}

func (r *registry) snapshot() (s snapshot) {
	for i, change := range r.changes {
		latest := r.find(change.ID)
		isCurrent := !change.Deleted && change.Serial == latest.Serial
		if change.CreatedBy = latest.CreatedBy; latest.Deleted {
			change.URL = ""
		}
		if isCurrent || i >= len(r.changes)-keptChanges {
			s.Changes = append(s.Changes, change)
		}
	}
	return s
}
