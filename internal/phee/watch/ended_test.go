package watch

import (
	"context"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/phee/observer"
)

// instances has one instance for each namespace.
type instances map[string]sdk.InstanceView

func (e instances) Lookup(_ context.Context, key sdk.OnceKey) (sdk.InstanceView, error) {
	if view, found := e[key.API]; found {
		return view, nil
	}
	return sdk.InstanceView{}, sdk.ErrNotFound
}

func TestARejectionOverridesAProviderOnlyAfterADismissal(t *testing.T) {
	rejected := sdk.InstanceView{Ended: true, Journal: []sdk.JournalEntry{
		{Sequence: 1, Kind: record.JournalClient, Name: observer.Terms{}.Journal().Name},
		{Sequence: 2, Kind: record.JournalClient, Name: observer.EntryDecision + "1", Variables: []byte(`{"decision":"rejected"}`)},
	}}
	dismissal := func(channel string) sdk.InstanceView {
		return sdk.InstanceView{Variables: []byte(`{"message":{"channel":"` + channel + `"},"inbound":{"resolved":"2026-01-01T00:00:00Z"}}`)}
	}
	paid := func(context.Context, contract.SchemeStateRequest) (contract.Result, error) {
		return contract.Result{Outcome: contract.Done}, nil
	}
	for _, c := range []struct {
		name        string
		engine      instances
		payeeTenant string
		want        contract.Outcome
	}{
		{"dismissed", instances{entry.APITransfer: rejected, contract.APILate: dismissal("gsma")}, "", contract.Rejected},
		{"not dismissed", instances{entry.APITransfer: rejected}, "", contract.Done},
		{"not decided", instances{entry.APITransfer: {}, contract.APILate: dismissal("gsma")}, "", contract.Done},
		{"Mojaloop", instances{entry.APITransfer: rejected, contract.APILate: dismissal("mojaloop")}, "", contract.Done},
		{"a credit at this hub", instances{entry.APITransfer: rejected, contract.APILate: dismissal("gsma")}, "bluebank", contract.Done},
	} {
		got, err := Decided(paid, c.engine, entry.APITransfer)(t.Context(), contract.SchemeStateRequest{PayeeTenant: c.payeeTenant})
		if err != nil || got.Outcome != c.want {
			t.Errorf("%s: got %+v, %v; want %s", c.name, got, err, c.want)
		}
	}
}
