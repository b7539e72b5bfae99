package admin

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/records/apikeys"
	"github.com/payhub/payhub/internal/auth"
)

const (
	defaultKeyDays = 90
	defaultOverlap = 24 * 60 * 60
	maxOverlap     = 30 * defaultOverlap
	// maxKeyAccounts keeps a key within one entry of a register.
	maxKeyAccounts = 200
)

var (
	keyID   = regexp.MustCompile(`^phk_[a-z2-7]{8}$`)
	keyHash = regexp.MustCompile(`^[0-9a-f]{64}$`)
)

// NewKey is what a requester says of a key. It has made the secret itself, so that neither the hub nor the approver ever sees it.
type NewKey struct {
	Reason string `json:"reason"`
	Tenant string `json:"-"`
	Client string `json:"-"`
	ID     string `json:"id"`
	Hash   string `json:"sha256"`
	Days   *int   `json:"days,omitempty"`
}

// KeyIssue is the request of [Kinds.IssueKey].
type KeyIssue struct {
	NewKey
	Accounts []string `json:"accounts,omitempty"`
	ReadOnly bool     `json:"readOnly,omitempty"`
}

// KeyRotation is the request of [Kinds.RotateKey].
type KeyRotation struct {
	NewKey
	OverlapSeconds *int64 `json:"overlapSeconds,omitempty"`
	// Accounts, if there are any, replace those of the last key.
	Accounts []string `json:"accounts,omitempty"`
}

// KeyRevocation is the request of [Kinds.RevokeKey]. Key is the id of one key, or the name of a client for all of its keys.
type KeyRevocation struct {
	Reason string `json:"reason"`
	Tenant string `json:"-"`
	Key    string `json:"-"`
}

func keyKind[R any](k *Kinds, name contract.ActionKind, plan func(context.Context, action.Caller, R) (action.Plan, error)) action.Kind[R] {
	return action.Kind[R]{
		Rules: action.Rules{Name: name, Needs: auth.Money, Approval: action.Always, Restore: action.Reapplied, Moves: action.NoMoney},
		Plan:  plan, Effect: k.keyEffect, Run: k.changeKeys,
	}
}

// IssueKey gives a payment client its first key.
func (k *Kinds) IssueKey() action.Kind[KeyIssue] {
	return keyKind(k, contract.ActionIssueKey, k.planKeyIssue)
}

// RotateKey gives a payment client a further key with the limits of its last one, and lets the earlier ones expire.
func (k *Kinds) RotateKey() action.Kind[KeyRotation] {
	return keyKind(k, contract.ActionRotateKey, k.planKeyRotation)
}

// RevokeKey ends issued keys. A leaked key must not wait for an approver, unless an installation asks for that.
func (k *Kinds) RevokeKey() action.Kind[KeyRevocation] {
	kind := keyKind(k, contract.ActionRevokeKey, k.planKeyRevocation)
	kind.Needs, kind.Approval = auth.Repair, action.IfListed
	return kind
}

func (k *Kinds) planKeyIssue(ctx context.Context, _ action.Caller, r KeyIssue) (action.Plan, error) {
	if err := k.checkTenant(ctx, r.Tenant); err != nil {
		return action.Plan{}, err
	}
	return k.planNewKey(ctx, r.NewKey, apikeys.Change{Accounts: r.Accounts, ReadOnly: r.ReadOnly}, nil)
}

func (k *Kinds) planKeyRotation(ctx context.Context, _ action.Caller, r KeyRotation) (action.Plan, error) {
	earlier, err := k.issuedKeysNamed(ctx, r.Tenant, r.Client)
	if err != nil {
		return action.Plan{}, err
	}
	last := earlier[len(earlier)-1]
	change := apikeys.Change{Accounts: last.Accounts, ReadOnly: last.ReadOnly, OverlapSeconds: defaultOverlap}
	if len(r.Accounts) > 0 {
		change.Accounts = r.Accounts
	}
	if r.OverlapSeconds != nil {
		change.OverlapSeconds = *r.OverlapSeconds
	}
	if change.OverlapSeconds < 0 || change.OverlapSeconds > maxOverlap {
		return action.Plan{}, action.Invalid("overlapSeconds must be from 0 to %d", maxOverlap)
	}
	r.Client = last.Name // The path may have the id of a key.
	for _, key := range earlier {
		if apikeys.StateOf(key.Key, k.Actions.Now()) == apikeys.Active {
			change.Ends = append(change.Ends, key.ID)
		}
	}
	return k.planNewKey(ctx, r.NewKey, change, last.Accounts)
}

// planNewKey does not look up the accounts that the client has already, so that a rotation works while its account system is down.
func (k *Kinds) planNewKey(ctx context.Context, r NewKey, change apikeys.Change, had []string) (action.Plan, error) {
	days := *cmp.Or(r.Days, new(defaultKeyDays))
	change.Tenant, change.Client, change.ID, change.Hash = r.Tenant, r.Client, r.ID, r.Hash
	change.Expires = k.Actions.Now().UTC().AddDate(0, 0, days).Truncate(time.Second)
	switch {
	case !keyID.MatchString(r.ID), !keyHash.MatchString(r.Hash):
		return action.Plan{}, action.Invalid("id must be the first 12 characters of the key, and sha256 its hash in lower-case hex")
	case days < 1, days > apikeys.MaxDays:
		return action.Plan{}, action.Invalid("days must be from 1 to %d", apikeys.MaxDays).
			With(contract.Fact{Code: "days-invalid", Count: apikeys.MaxDays})
	case len(change.Accounts) > maxKeyAccounts:
		return action.Plan{}, action.Invalid("a key can list at most %d accounts", maxKeyAccounts)
	case k.FileKeys == nil:
		return action.Plan{}, action.Conflict("set gateway.security.apiKeys, or run payhub dev --keys", "this hub accepts no API keys").
			Coded("no-api-keys")
	}
	if err := change.Key().Check(); err != nil {
		return action.Plan{}, action.Invalid("%v", err)
	}
	added := slices.DeleteFunc(slices.Clone(change.Accounts), func(account string) bool { return slices.Contains(had, account) })
	return planOf(r.Reason, change), k.checkAccounts(ctx, r.Tenant, added)
}

func (k *Kinds) planKeyRevocation(ctx context.Context, _ action.Caller, r KeyRevocation) (action.Plan, error) {
	keys, err := k.issuedKeysNamed(ctx, r.Tenant, r.Key)
	if err != nil {
		return action.Plan{}, err
	}
	change := apikeys.Change{Tenant: r.Tenant}
	for _, key := range keys {
		if !key.Revoked {
			change.Ends = append(change.Ends, key.ID)
		}
	}
	if len(change.Ends) == 0 {
		return action.Plan{}, action.Conflict("no action is needed", "%s is revoked already", r.Key)
	}
	return planOf(r.Reason, change), nil
}

func planOf(reason string, change apikeys.Change) action.Plan {
	return action.Plan{Reason: reason, Targets: []contract.ActionTarget{{Tenant: change.Tenant}}, Details: change.Details()}
}

// issuedKeysNamed returns the issued keys with an id, or those of a client, oldest first. There is at least one.
func (k *Kinds) issuedKeysNamed(ctx context.Context, tenant, name string) ([]apikeys.Key, error) {
	if err := k.checkTenant(ctx, tenant); err != nil {
		return nil, err
	}
	keys, err := k.Keys.Related(ctx, apikeys.Change{Tenant: tenant, Client: name, ID: name})
	if err != nil {
		return nil, err
	}
	keys = slices.DeleteFunc(keys, func(key apikeys.Key) bool { return key.Tenants[0] != tenant })
	if len(keys) == 0 {
		return nil, action.NotFound("see payhub apikey list; a key in a file is changed with --file",
			"the tenant has no issued key %q", action.Short(name))
	}
	return keys, nil
}

// checkTenant rejects a tenant that the caller may not act for, or that the node does not serve.
func (k *Kinds) checkTenant(ctx context.Context, tenant string) error {
	if err := action.CheckTenant(ctx, tenant); err != nil {
		return err
	}
	if !slices.Contains(k.Tenants, tenant) {
		return action.NotFound("see hub.tenants", "this node serves no tenant %q", action.Short(tenant))
	}
	return nil
}

// ClientKeys lists the keys of the payment clients of all tenants, issued or in this node's file.
func (k *Kinds) ClientKeys(ctx context.Context) ([]apikeys.Listed, error) {
	if k.FileKeys == nil {
		return nil, nil
	}
	issued, err := k.Keys.All(ctx)
	return apikeys.List(issued, k.FileKeys(), k.Actions.Now()), err
}

func (k *Kinds) changeKeys(ctx context.Context, a contract.OperatorAction, _ contract.ActionTarget) (contract.ActionItem, error) {
	change, err := apikeys.ChangeOf(a)
	if err == nil {
		err = k.Keys.Apply(ctx, a, k.Actions.Now())
	}
	if change.ID == "" {
		return action.Succeeded("revoked: %s", strings.Join(change.Ends, ", ")), err
	}
	return action.Succeeded("the key %s is valid until %s", change.ID, change.Expires.Format(time.RFC3339)), err
}
