package webhook

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/hub/internal/clients/v1/rest"
	"github.com/payhub/payhub/hub/internal/records/register"
	"github.com/payhub/payhub/internal/ops"
)

const (
	maxPerOwner = 16
	// maxPerTenant keeps a snapshot within one message.
	maxPerTenant = 2000
	// maxHourlyChanges keeps a key with limited accounts from filling its tenant's index of generations.
	maxHourlyChanges = keptChanges / 2
)

// registry is the current generation of a tenant's register, as it was read.
type registry struct {
	register.Register
	length int32
	pinned bool
	next   string // the generation that follows, once this one is closed
	// changes are in order. webhooks has the last change of each webhook, also of a recently deleted one, oldest webhook first.
	changes, webhooks []webhook
	positions         map[string]int // in webhooks, by id
}

func readRegistry(ctx context.Context, engine register.Engine, tenant string) (*registry, error) {
	index, err := registerOf(engine, tenant, generationIndex).Read(ctx)
	if err != nil {
		return nil, err
	}
	r := &registry{Register: registerOf(engine, tenant, cmp.Or(successor(index), firstGeneration))}
	entries, err := r.Read(ctx)
	if err != nil {
		return nil, err
	}
	return r, r.fold(entries)
}

func (r *registry) fold(entries []sdk.JournalEntry) (err error) {
	r.length, r.next = int32(len(entries)), successor(entries)
	for _, e := range entries {
		var read snapshot
		switch e.Name {
		case record.JournalPin:
			r.pinned = true
		case entrySnapshot:
			err = json.Unmarshal(e.Variables, &read)
		case ops.WebhookEntry:
			read.Changes = []webhook{{CreatedAt: e.At, ChangedAt: e.At}}
			err = json.Unmarshal(e.Variables, &read.Changes[0])
		}
		if err != nil {
			return fmt.Errorf("entry %d of a register of webhooks: %w", e.Sequence, err)
		}
		r.changes = append(r.changes, read.Changes...)
	}
	slices.SortStableFunc(r.changes, func(a, b webhook) int { return cmp.Compare(a.Serial, b.Serial) })
	r.positions = map[string]int{}
	for _, w := range r.changes {
		previous := r.find(w.ID)
		w.CreatedBy = creatorOf(w, previous)
		if previous != nil {
			*previous = w
			continue
		}
		r.positions[w.ID] = len(r.webhooks)
		r.webhooks = append(r.webhooks, w)
	}
	slices.SortStableFunc(r.webhooks, func(a, b webhook) int { return a.CreatedAt.Compare(b.CreatedAt) })
	for i, w := range r.webhooks {
		r.positions[w.ID] = i
	}
	return nil
}

// creatorOf is empty if an earlier release has rotated a tenant's webhook, and has then dropped its first entry.
func creatorOf(change webhook, previous *webhook) string {
	switch {
	case change.CreatedBy != "":
		return change.CreatedBy
	case previous != nil:
		return previous.CreatedBy
	case change.Rotation == "":
		return change.By
	}
	return change.Owner
}

// find returns nil for an unknown id.
func (r *registry) find(id string) *webhook {
	if i, known := r.positions[id]; known {
		return &r.webhooks[i]
	}
	return nil
}

func (r *registry) hasRotation(id, rotation string) bool {
	return slices.ContainsFunc(r.changes, func(w webhook) bool { return w.ID == id && w.Rotation == rotation })
}

// put is append within the limits of a caller.
func (r *registry) put(ctx context.Context, w webhook, now time.Time) error {
	isOther := func(o webhook) bool { return o.ID != w.ID && !o.Deleted }
	isSibling := func(o webhook) bool { return isOther(o) && o.Owner == w.Owner }
	isRecent := func(o webhook) bool { return o.Owner == w.Owner && now.Sub(o.ChangedAt) < time.Hour }
	switch {
	case count(r.webhooks, isSibling) >= maxPerOwner:
		return rest.Errorf(rest.InvalidState, "there are %d webhooks already: delete one", maxPerOwner)
	case count(r.webhooks, isOther) >= maxPerTenant:
		return rest.Errorf(rest.InvalidState, "the tenant and its keys have %d webhooks already: delete one", maxPerTenant)
	case w.Owner != "" && count(r.changes, isRecent) >= maxHourlyChanges:
		return rest.Errorf(rest.TooManyRequests, "a key may change its webhooks %d times an hour", maxHourlyChanges)
	}
	return r.append(ctx, w)
}

// append appends a change. After [sdk.ErrJournalMoved], the caller reads the registry again and repeats its decision.
func (r *registry) append(ctx context.Context, w webhook) error {
	switch {
	case !r.pinned:
		return cmp.Or(r.Append(ctx, register.Pin()), sdk.ErrJournalMoved)
	case r.next != "", r.length >= generationLength:
		return cmp.Or(r.compact(ctx), sdk.ErrJournalMoved)
	}
	if n := len(r.changes); n > 0 {
		w.Serial = max(w.Serial, r.changes[n-1].Serial)
	}
	w.Serial, w.ChangedAt = w.Serial+1, time.Time{}
	return r.Append(ctx, sdk.Append{Name: ops.WebhookEntry, Variables: w, Sequence: r.length + 1})
}

func count(all []webhook, matches func(webhook) bool) (n int) {
	for _, w := range all {
		if matches(w) {
			n++
		}
	}
	return n
}
