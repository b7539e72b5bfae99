// Package apikeys keeps the API keys that staff issue. The engine has only their hashes.
//
// Each change is an entry in the register of its year. A key lasts a year at most, so two registers have every key that is valid, and no
// register needs a compaction. The order of the entries does not matter, so a recovery can repeat them.
package apikeys

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/records/register"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/auth/guard"
)

const (
	// MaxDays bounds the lifetime of a key.
	MaxDays = 365
	// maxRegisterBytes keeps a register within one message, with room for the revocation of all its keys.
	maxRegisterBytes = 1500 << 10
	// entryPrefix is followed by the id of the action. The guard lets only a hub append such an entry, or a worker could give itself a key.
	entryPrefix = auth.SettingsEntryPrefix + "key "
)

// Change is what one action does to the keys of a tenant's client.
type Change struct {
	// The fields up to Expires are those of a new key. A revocation stores none of them.
	Tenant string `json:"tenantId,omitempty"`
	Client string `json:"client,omitempty"`
	ID     string `json:"id,omitempty"`
	Hash   string `json:"sha256,omitempty"`
	// Accounts has the JSON name that masks cover.
	Accounts []string  `json:"account,omitempty"`
	ReadOnly bool      `json:"readOnly,omitempty"`
	Expires  time.Time `json:"expires,omitzero"`
	// Ends has the ids of earlier keys. A new key lets them expire after OverlapSeconds, and otherwise they are revoked.
	Ends           []string `json:"ends,omitempty"`
	OverlapSeconds int64    `json:"overlapSeconds,omitempty"`
}

// Key returns the new key as a guard needs it.
func (c Change) Key() guard.Key {
	assignment := auth.Assignment{Role: auth.PaymentClient, Tenants: []string{c.Tenant}, Accounts: c.Accounts, ReadOnly: c.ReadOnly}
	return guard.Key{ID: c.ID, Name: c.Client, Assignment: assignment, Hash: c.Hash, Expires: c.Expires}
}

// Details returns the change as an action stores it. A revocation has only a reference, because variables would need an approver.
func (c Change) Details() contract.ActionDetails {
	if c.ID == "" {
		return contract.ActionDetails{Reference: strings.Join(c.Ends, " ")}
	}
	text, _ := json.Marshal(c) // It has only strings, numbers and a time of the near future.
	return contract.ActionDetails{Reference: c.ID, Variables: text}
}

// ChangeOf is the inverse of [Change.Details].
func ChangeOf(a contract.OperatorAction) (c Change, err error) {
	if a.Kind == contract.ActionRevokeKey {
		return Change{Ends: strings.Fields(a.Reference)}, nil
	}
	if err := json.Unmarshal(a.Variables, &c); err != nil {
		return c, fmt.Errorf("the key of action %s: %w", a.ID, err)
	}
	return c, nil
}

// entry is a change that has taken effect.
type entry struct {
	Change
	At time.Time `json:"at"`
}

// Key is an issued key with the action that has issued it.
type Key struct {
	guard.Key
	Action string
}

// Set has the keys of this year and the last, also those that have expired or are revoked.
type Set struct {
	Keys []Key
	// IsFull is true if this year's register can take no further key.
	IsFull bool
}

// Store reads and changes the keys.
type Store struct {
	Engine register.Engine
	Now    func() time.Time
}

func (s Store) registerOf(year int) register.Register {
	return register.Register{Engine: s.Engine, Key: sdk.OnceKey{Tenant: "operations", API: "api.keys", Key: strconv.Itoa(year)}}
}

// Apply makes the change of an action take effect at a time. It is idempotent.
func (s Store) Apply(ctx context.Context, a contract.OperatorAction, at time.Time) error {
	change, err := ChangeOf(a)
	if err != nil {
		return err
	}
	added := sdk.Append{Name: entryPrefix + a.ID, Variables: entry{change, at.UTC().Truncate(time.Second)}, Unique: true}
	return s.registerOf(s.Now().UTC().Year()).Append(ctx, register.Pin(), added)
}

// Read returns the keys, oldest first.
func (s Store) Read(ctx context.Context) (Set, error) {
	year := s.Now().UTC().Year()
	earlier, err := s.registerOf(year - 1).Read(ctx)
	if err != nil {
		return Set{}, err
	}
	current, err := s.registerOf(year).Read(ctx)
	if err != nil {
		return Set{}, err
	}
	size := 0
	for _, e := range current {
		size += len(e.Name) + len(e.Variables)
	}
	keys, err := fold(slices.Concat(earlier, current))
	return Set{Keys: keys, IsFull: size > maxRegisterBytes}, err
}

// ReadTrusted is Read for a guard. It fails between a restore and its recovery, because the backup may lack a revocation.
func (s Store) ReadTrusted(ctx context.Context) (keys []guard.Key, err error) {
	if err := restored.Check(ctx, s.Engine, time.Time{}); err != nil {
		return nil, err
	}
	set, err := s.Read(ctx)
	for _, k := range set.Keys {
		keys = append(keys, k.Key)
	}
	return keys, err
}

func fold(journal []sdk.JournalEntry) (keys []Key, _ error) {
	var entries []entry
	positions := map[string]int{}
	for _, stored := range journal {
		action, isChange := strings.CutPrefix(stored.Name, entryPrefix)
		isAppended := stored.Kind == record.JournalClient && stored.Sequence > 1 // The guard checks the name of no other entry.
		if !isChange || !isAppended {
			continue
		}
		var e entry
		if err := json.Unmarshal(stored.Variables, &e); err != nil {
			return nil, fmt.Errorf("entry %d of a register of API keys: %w", stored.Sequence, err)
		}
		entries = append(entries, e)
		if _, isKnown := positions[e.ID]; e.ID != "" && !isKnown {
			positions[e.ID] = len(keys)
			keys = append(keys, Key{e.Key(), action})
		}
	}
	for _, e := range entries {
		for _, id := range e.Ends {
			if i, isKnown := positions[id]; isKnown {
				e.end(&keys[i])
			}
		}
	}
	return keys, nil
}

func (e entry) end(k *Key) {
	if e.ID == "" {
		k.Revoked = true
	} else if until := e.At.Add(time.Duration(e.OverlapSeconds) * time.Second); until.Before(k.Expires) {
		k.Expires = until
	}
}
