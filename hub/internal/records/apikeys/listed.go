package apikeys

import (
	"cmp"
	"slices"
	"time"

	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/auth/guard"
)

// The states of a key.
const (
	Active  = "active"
	Expired = "expired"
	Revoked = "revoked"
)

// StateOf returns the state of a key at a time.
func StateOf(k guard.Key, now time.Time) string {
	switch {
	case k.Revoked:
		return Revoked
	case !now.Before(k.Expires):
		return Expired
	}
	return Active
}

// Listed is a payment client's key at one tenant, as staff see it.
type Listed struct {
	ID       string    `json:"id"`
	Client   string    `json:"client"`
	Tenant   string    `json:"tenantId"`
	Accounts []string  `json:"accounts,omitempty"`
	ReadOnly bool      `json:"readOnly,omitempty"`
	Expires  time.Time `json:"expires"`
	State    string    `json:"state"`
	// Action has issued the key. It is empty for a key in the node's file.
	Action string `json:"actionId,omitempty"`
}

// List returns the issued keys and the payment clients' keys of a file, by tenant, client and expiry.
func List(issued []Key, inFile []guard.Key, now time.Time) (all []Listed) {
	keys := slices.Clone(issued)
	for _, k := range inFile {
		if k.Role == auth.PaymentClient {
			keys = append(keys, Key{Key: k})
		}
	}
	for _, k := range keys {
		for _, tenant := range k.Tenants {
			all = append(all, Listed{k.ID, k.Name, tenant, k.Accounts, k.ReadOnly, k.Expires, StateOf(k.Key, now), k.Action})
		}
	}
	slices.SortFunc(all, func(a, b Listed) int {
		return cmp.Or(cmp.Compare(a.Tenant, b.Tenant), cmp.Compare(a.Client, b.Client), a.Expires.Compare(b.Expires), cmp.Compare(a.ID, b.ID))
	})
	return all
}
