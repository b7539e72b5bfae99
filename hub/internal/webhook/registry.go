package webhook

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/payments/register"
	"github.com/payhub/payhub/hub/internal/v1/rest"
	"github.com/payhub/payhub/hub/ops"
)

// A register only grows, and is read in one message. The second bound keeps one key from using up its tenant's.
const (
	maxChanges      = 2000
	maxChangesOfKey = 100
	maxPerOwner     = 16
)

// registry is a tenant's register as it was read.
type registry struct {
	register.Register
	length    int32
	webhooks  []webhook           // oldest first, with the deleted ones
	changes   map[string]int      // by owner
	rotations map[string][]string // the ids of their requests, by webhook
}

func registerOf(engine register.Engine, tenant string) register.Register {
	return register.Register{Engine: engine, Key: sdk.OnceKey{Tenant: tenant, API: "webhooks", Key: "all"}}
}

func readRegistry(ctx context.Context, engine register.Engine, tenant string) (*registry, error) {
	r := &registry{Register: registerOf(engine, tenant)}
	entries, err := r.Read(ctx)
	if err != nil {
		return nil, err
	}
	return r, r.fold(entries)
}

func (r *registry) fold(entries []sdk.JournalEntry) error {
	r.length, r.changes, r.rotations = int32(len(entries)), map[string]int{}, map[string][]string{}
	for _, e := range entries {
		if e.Name != ops.WebhookEntry {
			continue
		}
		w := webhook{CreatedAt: e.At, changedAt: e.At}
		if err := json.Unmarshal(e.Variables, &w); err != nil {
			return fmt.Errorf("entry %d of a register of webhooks: %w", e.Sequence, err)
		}
		r.changes[w.Owner]++
		r.rotations[w.ID] = append(r.rotations[w.ID], w.Rotation)
		if earlier := r.find(w.ID); earlier != nil {
			*earlier = w
		} else {
			r.webhooks = append(r.webhooks, w)
		}
	}
	return nil
}

// find returns nil for an unknown id.
func (r *registry) find(id string) *webhook {
	if i := slices.IndexFunc(r.webhooks, func(w webhook) bool { return w.ID == id }); i >= 0 {
		return &r.webhooks[i]
	}
	return nil
}

// put appends a webhook, or returns [sdk.ErrJournalMoved] if the register has changed since it was read.
func (r *registry) put(ctx context.Context, w webhook) error {
	others := 0
	for _, other := range r.webhooks {
		if other.Owner == w.Owner && other.ID != w.ID && !other.Deleted {
			others++
		}
	}
	switch {
	case w.Deleted: // always possible
	case others >= maxPerOwner:
		return rest.Errorf(rest.InvalidState, "there are %d webhooks already: delete one", others)
	case r.length >= maxChanges:
		return rest.Errorf(rest.InvalidState, "the tenant has used up its %d changes of webhooks", maxChanges)
	case w.Owner != "" && r.changes[w.Owner] >= maxChangesOfKey:
		return rest.Errorf(rest.InvalidState, "the key has used up its %d changes of webhooks", maxChangesOfKey)
	}
	return r.Append(ctx, sdk.Append{Name: ops.WebhookEntry, Variables: w, Sequence: r.length + 1})
}
