package sdktest

import (
	"context"
	"sync"

	"github.com/payhub/payhub/connectors/sdk"
)

// Keys is as much of an engine as keeps which instance a key leads to, for connectors that call Claim and Lookup of [sdk.Client].
// The zero value has no keys. It is safe for use by many goroutines.
type Keys struct {
	instances sync.Map // sdk.OnceKey → int64
	ended     sync.Map // the keys of instances
}

// Claim does what [sdk.Client.Claim] does, for any instance.
func (k *Keys) Claim(_ context.Context, key sdk.OnceKey, instance int64) (first bool, err error) {
	bound, before := k.instances.LoadOrStore(key, instance)
	if bound != instance {
		return false, sdk.ErrKeyReused
	}
	return !before, nil
}

// Lookup gives the instance's key and whether it has ended, or sdk.ErrNotFound.
func (k *Keys) Lookup(_ context.Context, key sdk.OnceKey) (sdk.InstanceView, error) {
	instance, bound := k.instances.Load(key)
	if !bound {
		return sdk.InstanceView{}, sdk.ErrNotFound
	}
	_, ended := k.ended.Load(instance)
	return sdk.InstanceView{Instance: sdk.Instance{Key: instance.(int64)}, Ended: ended}, nil
}

// End ends an instance.
func (k *Keys) End(instance int64) { k.ended.Store(instance, true) }
