package webhook

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/payments/register"
	"github.com/payhub/payhub/hub/internal/v1/rest"
)

const entryName = "webhook"

// A register only grows, and is read in one message. The second bound keeps one key from using up its tenant's.
const (
	maxChanges      = 2000
	maxChangesOfKey = 100
	maxPerOwner     = 16
)

// registry is a tenant's register as it was read.
type registry struct {
	register.Register
	length   int32
	webhooks []webhook      // oldest first, with the deleted ones
	changes  map[string]int // by owner
}

func registerOf(engine register.Engine, tenant string) register.Register {
	return register.Register{Engine: engine, Key: sdk.OnceKey{Tenant: tenant, API: "webhooks", Key: "all"}}
}

func readRegistry(ctx context.Context, engine register.Engine, tenant string) (*registry, error) {
	r := &registry{Register: registerOf(engine, tenant), changes: map[string]int{}}
	entries, err := r.Read(ctx)
	if err != nil {
		return nil, err
	}
	r.length = int32(len(entries))
	for _, e := range entries {
		if e.Name != entryName {
			continue
		}
		w := webhook{createdAt: e.At}
		if err := json.Unmarshal(e.Variables, &w); err != nil {
			return nil, fmt.Errorf("entry %d of the webhooks of %s: %w", e.Sequence, tenant, err)
		}
		r.changes[w.Owner]++
		if earlier := r.find(w.ID); earlier != nil {
			w.createdAt = earlier.createdAt
			*earlier = w
		} else {
			r.webhooks = append(r.webhooks, w)
		}
	}
	return r, nil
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
	return r.Append(ctx, sdk.Append{Name: entryName, Variables: w, Sequence: r.length + 1})
}
