// Package apikeys keeps the API keys that staff issue. The engine has only their hashes.
//
// Each change is an entry in a page of its year, which is a register. A year has as many pages as it needs, so no tenant can use up
// another's room. A key lasts a year at most, so two years have every key that is valid, and no page needs a compaction. The order of
// the entries does not matter, so a recovery can repeat them.
package apikeys

import (
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/auth/guard"
)

const (
	// MaxDays bounds the lifetime of a key.
	MaxDays = 365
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
	Action   string
	issuedAt time.Time
}
