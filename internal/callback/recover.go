package callback

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// Recover starts a callback again that a restore has lost, from the variables that its instance had. It does nothing if the engine has
// the callback, or lacks its payment.
func Recover(ctx context.Context, engine Engine, flow string, recorded map[string]json.RawMessage) error {
	var v struct {
		contract.CallbackStart
		News contract.CallbackNews `json:"news"`
	}
	text, err := json.Marshal(recorded)
	if err = errors.Join(err, json.Unmarshal(text, &v)); err != nil || v.Callback.TransactionID == "" {
		return err
	}
	last := contract.CallbackNews{EventID: v.Told, Number: v.News.Number}
	if v.News.EventID != v.Told { // that event may not have arrived, so it is sent again
		last.Number = max(last.Number-1, 0)
	}
	v.News = last
	once := Once(flow, v.Tenant, v.Callback)
	once.Variables = v
	if _, err = engine.Lookup(ctx, sdk.OnceKey{Tenant: v.Tenant, API: v.Callback.API, Key: v.Callback.TransactionID}); err == nil {
		_, _, err = engine.CreateOnce(ctx, once)
	}
	if errors.Is(err, sdk.ErrNotFound) || errors.Is(err, sdk.ErrKeyReused) {
		return nil
	}
	return err
}
