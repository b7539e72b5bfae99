package callback

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"strconv"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// API is the namespace of callbacks in idempotency keys: one per payment and round.
const API = "callback"

// roundKey is the key of the instance that calls back about a payment in a round: of the first it is the payment's.
func roundKey(transactionID string, round int) string {
	if round == 0 {
		return transactionID
	}
	return transactionID + "#" + strconv.Itoa(round)
}

// Once is how the instance of flow that calls back about a payment is started: with the payment's key, so that a repeated
// request starts no second one.
func Once(flow, tenant string, order contract.CallbackOrder) sdk.Once {
	hash := sha256.Sum256([]byte(order.API + "\x00" + order.URL + "\x00" + order.CorrelationID))
	return sdk.Once{
		OnceKey: sdk.OnceKey{Tenant: tenant, API: API, Key: roundKey(order.TransactionID, order.Round)}, BodyHash: hash[:], ProcessID: flow,
		Variables: contract.CallbackStart{
			Tenant: tenant, Callback: order,
			Pause: json.Number(strconv.FormatFloat(contract.FirstCallbackPause, 'f', -1, 64)),
		},
	}
}

// Engine is what is needed of the engine; [sdk.Client] is one.
type Engine interface {
	CreateOnce(ctx context.Context, once sdk.Once) (i sdk.Instance, created bool, err error)
	Lookup(ctx context.Context, key sdk.OnceKey) (sdk.InstanceView, error)
}

// Again has the caller of a payment told what has changed since the payment ended, in the next round; doing it again for the same change starts nothing.
// Where nobody asked to be called back, nobody is. The caller of a request to pay, or of a refund, asked about the transfer that followed.
func Again(ctx context.Context, engine Engine, p contract.EndedPayment, change contract.Change) error {
	for _, key := range []sdk.OnceKey{{Tenant: p.Tenant, Key: p.TransactionID}, {Tenant: p.Tenant, Key: p.CorrelationID}, {Tenant: p.PayeeTenant, Key: p.CorrelationID}} {
		if key.Tenant == "" || key.Key == "" {
			continue
		}
		key.API = API
		first, err := engine.Lookup(ctx, key)
		if errors.Is(err, sdk.ErrNotFound) {
			continue
		}
		if err != nil {
			return err
		}
		var start contract.CallbackStart
		if err := json.Unmarshal(first.Variables, &start); err != nil {
			return err
		}
		return nextRound(ctx, engine, first.ProcessID, key.Tenant, start.Callback, change)
	}
	return nil
}

// nextRound starts the first round that no other change has taken.
func nextRound(ctx context.Context, engine Engine, flow, tenant string, order contract.CallbackOrder, change contract.Change) error {
	for order.Round = 1; ; order.Round++ {
		once := Once(flow, tenant, order)
		if int(change) != order.Round { // rounds that are in logs already have the number of their change, and no more in their hash
			once.BodyHash = append(once.BodyHash, byte(change))
		}
		if _, _, err := engine.CreateOnce(ctx, once); !errors.Is(err, sdk.ErrKeyReused) {
			return err
		}
	}
}
