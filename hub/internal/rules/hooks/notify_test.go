package hooks

import (
	"context"
	"encoding/json"
	"slices"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
)

// instances is an engine whose instances end at once.
type instances struct {
	byKey    map[sdk.OnceKey]sdk.InstanceView
	notified []contract.State
}

func (e *instances) Lookup(_ context.Context, key sdk.OnceKey) (sdk.InstanceView, error) {
	view, found := e.byKey[key]
	if !found {
		return view, sdk.ErrNotFound
	}
	return view, nil
}

func (e *instances) CreateOnce(_ context.Context, once sdk.Once) (sdk.Instance, bool, error) {
	_, known := e.byKey[once.OnceKey]
	variables, err := json.Marshal(once.Variables)
	if !known {
		e.byKey[once.OnceKey] = sdk.InstanceView{Ended: true, Variables: variables}
		if once.ProcessID == "sms" {
			e.notified = append(e.notified, once.Variables.(map[string]any)["payment"].(payment.Event).State)
		}
	}
	return sdk.Instance{}, !known, err
}

func TestALateSuccessIsNotifiedAfterTheAbort(t *testing.T) {
	e := &instances{byKey: map[sdk.OnceKey]sdk.InstanceView{}}
	put := func(api, variables string) {
		e.byKey[sdk.OnceKey{Tenant: "green", API: api, Key: "p"}] = sdk.InstanceView{Ended: true, Variables: []byte(variables)}
	}
	notify := func(n contract.Notification) contract.Notification {
		t.Helper()
		_, _ = Notify(t.Context(), e, time.Time{}, n) // a job may be delivered twice
		n, err := Notify(t.Context(), e, time.Time{}, n)
		if err != nil {
			t.Fatal(err)
		}
		return n
	}
	put(entry.APITransfer, `{"transactionId":"p","hold":{"outcome":"done"},"credit":{"outcome":"rejected"},"release":{"outcome":"done"}}`)
	first := notify(contract.Notification{
		Process: "sms", Role: contract.RolePayer, Owner: "green", API: entry.APITransfer, TransactionID: "p",
	})
	if _, _, err := e.CreateOnce(t.Context(), watcher(first)); err != nil || !first.Final {
		t.Fatalf("%+v, %v", first, err)
	}

	put(contract.APILate, `{}`)
	if err := NotifyAgain(t.Context(), e, contract.EndedPayment{TransactionID: "p", Tenant: "green"}); err != nil {
		t.Fatal(err)
	}
	var late struct{ Notification contract.Notification }
	if err := json.Unmarshal(e.byKey[sdk.OnceKey{Tenant: "green", API: apiNotification, Key: "p:payer:late"}].Variables, &late); err != nil {
		t.Fatal(err)
	}
	n := notify(late.Notification)
	put(contract.APILateSettled, `{"book":{"outcome":"done"}}`)
	if want := []contract.State{contract.Aborted, contract.InDoubt, contract.Committed}; n.Final || !notify(n).Final || !slices.Equal(e.notified, want) {
		t.Errorf("the hook got %v, want %v", e.notified, want)
	}
}
