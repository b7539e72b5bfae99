package guard

import (
	"cmp"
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
	index := g.keys.get().byHash
	content, _ := json.Marshal(index) // it was read from JSON
	// A digest that differs from the last one shows a change while the node was down.
	state := fmt.Sprintf("%d keys, digest %x", len(index), sha256.Sum256(content))
	g.Trail.RecordChange("", "API keys at start", Difference(nil, []string{state}))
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
func (t *Trail) recordKeyChanges(previous, next keyIndex) {
	before, after := previous.byHash, next.byHash
	record := func(old, k Key, change string) {
		effect := Difference(old.settings(), k.settings())
		effect.AccountsRemoved = parseAccounts(without(old.Accounts, k.Accounts))
		effect.AccountsAdded = parseAccounts(without(k.Accounts, old.Accounts))
		t.RecordChange("", fmt.Sprintf("API key %s of %s %s", cmp.Or(k.ID, old.ID), cmp.Or(k.Name, old.Name), change), effect)
	}
	for _, hash := range slices.Sorted(maps.Keys(before)) {
		if _, kept := after[hash]; !kept {
			record(before[hash], Key{}, "removed")
		}
	}
	for _, hash := range slices.Sorted(maps.Keys(after)) {
		old, known := before[hash]
		switch k := after[hash]; {
		case !known:
			record(old, k, "added")
		case k.Revoked && !old.Revoked:
			record(old, k, "revoked")
		case !reflect.DeepEqual(k, old):
			record(old, k, "changed")
		}
	}
}

// settings lists the fields of a key as its file has them, so that no new field is left out. The zero Key has none.
func (k Key) settings() (lines []string) {
	if k.Hash == "" {
		return nil
	}
	content, _ := json.Marshal(k) // it was read from JSON
	var fields map[string]json.RawMessage
	_ = json.Unmarshal(content, &fields)
	delete(fields, "sha256")
	if len(k.Accounts) > 0 {
		fields["accounts"] = fmt.Append(nil, len(k.Accounts))
	}
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		lines = append(lines, fmt.Sprintf("%s is %s", name, fields[name]))
	}
	return lines
}
