package admin

import (
	"context"
	"slices"
	"strings"

	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/records/apikeys"
	"github.com/payhub/payhub/internal/auth"
)

// keyIDPrefix begins the id of every API key.
const keyIDPrefix = "phk_"

// KeysNamed returns the keys of the caller's tenants that have a text as their id or their client's name.
func (k *Kinds) KeysNamed(ctx context.Context, text string) ([]apikeys.Listed, error) {
	all, err := k.ClientKeys(ctx)
	return slices.DeleteFunc(all, func(key apikeys.Listed) bool {
		return key.ID != text && key.Client != text || action.CheckTenant(ctx, key.Tenant) != nil
	}), err
}

// CreatorOf returns the [auth.Origin] of a key's requests, from its id or its client's name. All keys of a name share it.
func (k *Kinds) CreatorOf(ctx context.Context, key string) (string, error) {
	if !strings.HasPrefix(key, keyIDPrefix) {
		return auth.KeyOrigin(key), nil
	}
	found, err := k.KeysNamed(ctx, key)
	switch {
	case err != nil:
		return "", err
	case len(found) == 0: // The text is not repeated, because it may be a whole key.
		return "", action.NotFound("give the first 12 characters of the key, or its client's name", "no API key has this id")
	}
	return auth.KeyOrigin(found[0].Client), nil
}
