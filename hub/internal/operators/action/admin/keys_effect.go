package admin

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/records/apikeys"
)

// keyEffect describes a change of keys. It names no account, because viewers read it unmasked.
func (k *Kinds) keyEffect(ctx context.Context, a contract.OperatorAction) (action.Effect, error) {
	change, err := apikeys.ChangeOf(a)
	if err != nil {
		return action.Effect{}, err
	}
	related, err := k.Keys.Related(ctx, change)
	if err != nil {
		return action.Effect{}, err
	}
	if change.ID == "" {
		return k.revocationEffect(change, related), nil
	}
	if err := k.checkNewKey(ctx, a, change, related); err != nil {
		return action.Effect{}, err
	}
	verb, scope := "pay from and read", "every account"
	if change.ReadOnly {
		verb = "read"
	}
	if len(change.Accounts) > 0 {
		scope = fmt.Sprintf("%d of the accounts", len(change.Accounts))
	}
	effect := action.Describe("%s can %s %s of %s with the key %s until %s",
		change.Client, verb, scope, change.Tenant, change.ID, change.Expires.Format(time.DateOnly))
	if len(change.Ends) > 0 {
		effect.Sentence += fmt.Sprintf("; its earlier keys expire %s after the approval", time.Duration(change.OverlapSeconds)*time.Second)
	}
	if k.hasFileKey(change) {
		effect.Sentence += "; a key in the file has this name too, and the two share their payments and webhooks"
		effect.Note(contract.Fact{Code: "file-key-shares"})
	}
	return effect, nil
}

func (k *Kinds) revocationEffect(change apikeys.Change, related []apikeys.Key) action.Effect {
	for _, key := range related {
		if slices.Contains(change.Ends, key.ID) {
			change.Tenant, change.Client = key.Tenants[0], key.Name
		}
	}
	effect := action.Describe("%s can no longer use %s; its webhooks and waiting payments continue until they are stopped",
		change.Client, strings.Join(change.Ends, ", "))
	if k.hasFileKey(change) {
		effect.Sentence += "; its key in the file stays valid"
		effect.Note(contract.Fact{Code: "file-key-stays"})
	}
	return effect
}

// checkNewKey runs again after the approval, so that two waiting requests cannot both give a client its key.
func (k *Kinds) checkNewKey(ctx context.Context, a contract.OperatorAction, change apikeys.Change, related []apikeys.Key) error {
	for _, other := range related {
		isClients := other.Name == change.Client && other.Tenants[0] == change.Tenant
		isActive := apikeys.StateOf(other.Key, k.Actions.Now()) == apikeys.Active
		switch {
		case other.Action == a.ID:
		case other.ID == change.ID, other.Hash == change.Hash:
			return action.Conflict("make a new secret", "this key was issued before")
		case isClients && isActive && !slices.Contains(change.Ends, other.ID):
			return action.Conflict("rotate it, with other accounts if needed: under another name, a repeated request would pay again",
				"%s has the active key %s", change.Client, other.ID)
		}
	}
	return nil
}

func (k *Kinds) hasFileKey(change apikeys.Change) bool {
	if k.FileKeys == nil {
		return false
	}
	return slices.ContainsFunc(apikeys.List(nil, k.FileKeys(), k.Actions.Now()), func(key apikeys.Listed) bool {
		return key.Tenant == change.Tenant && key.Client == change.Client && key.State == apikeys.Active
	})
}
