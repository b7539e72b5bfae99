package callback_test

import (
	"bytes"
	"context"
	"encoding/json"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/callback"
)

// startedOnce is an engine that only remembers what was started, by key.
type startedOnce map[string]sdk.Once

func (e startedOnce) CreateOnce(_ context.Context, once sdk.Once) (sdk.Instance, bool, error) {
	first, known := e[once.Key]
	if known && !bytes.Equal(first.BodyHash, once.BodyHash) {
		return sdk.Instance{}, false, sdk.ErrKeyReused
	}
	e[once.Key] = once
	return sdk.Instance{}, !known, nil
}

func (e startedOnce) Lookup(_ context.Context, key sdk.OnceKey) (sdk.InstanceView, error) {
	variables, err := json.Marshal(e[key.Key].Variables)
	return sdk.InstanceView{Variables: variables}, err
}

// Whoever was told ABORTED after a release must still hear of a success that comes after it.
func TestEachChangeHasOneRoundWhateverTheirOrder(t *testing.T) {
	engine := startedOnce{"t": callback.Once("flow", "green", contract.CallbackOrder{TransactionID: "t"})}
	changes := []contract.Change{contract.ChangeRelease, contract.ChangeLateSuccess, contract.ChangeSettlement}
	for n := range changes {
		for _, change := range changes[:n+1] {
			if err := callback.Again(t.Context(), engine, contract.EndedPayment{Tenant: "green", TransactionID: "t"}, change); err != nil {
				t.Fatal(err)
			}
		}
		if rounds := len(engine) - 1; rounds != n+1 {
			t.Errorf("%d rounds after %v", rounds, changes[:n+1])
		}
	}
}
