package guard

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"time"
)

// keyAuditInterval is how soon a change of the key file is recorded if no request uses a key.
const keyAuditInterval = 10 * time.Second

// AuditKeys records the API keys at the start, and each change until ctx ends.
func (g *Guard) AuditKeys(ctx context.Context) {
	if g.keys == nil {
		return
	}
	index := g.keys.get()
	content, _ := json.Marshal(index) // it was read from JSON
	// A digest that differs from the last one shows a change while the node was down.
	g.Trail.RecordSetting("API keys at start", fmt.Sprintf("%d keys, digest %x", len(index), sha256.Sum256(content)))
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(keyAuditInterval):
			g.keys.get()
		}
	}
}

// recordKeyChanges runs before a reloaded file takes effect.
func (t *Trail) recordKeyChanges(before, after keyIndex) {
	record := func(k Key, change string) {
		details := fmt.Sprintf("role %s, tenants %v, job types %v, owner %q, expires %s",
			k.Role, k.Tenants, k.JobTypes, k.Owner, k.Expires.Format(time.RFC3339))
		t.RecordSetting(fmt.Sprintf("API key %s of %s %s", k.ID, k.Name, change), details)
	}
	for _, hash := range slices.Sorted(maps.Keys(before)) {
		if _, kept := after[hash]; !kept {
			record(before[hash], "removed")
		}
	}
	for _, hash := range slices.Sorted(maps.Keys(after)) {
		old, known := before[hash]
		switch k := after[hash]; {
		case !known:
			record(k, "added")
		case k.Revoked && !old.Revoked:
			record(k, "revoked")
		case !reflect.DeepEqual(k, old):
			record(k, "changed")
		}
	}
}
