package reaper_test

import (
	"context"
	"encoding/json"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/reaper"
)

// late is an engine with a payment that was cancelled, and with what is done about its late success.
type late struct {
	booking   sdk.InstanceView // zero Key: there is none
	other     bool             // something else is done about it
	dismissed string           // the channel of a success that a person has dismissed
}

func (e late) CreateOnce(context.Context, sdk.Once) (sdk.Instance, bool, error) {
	if e.other {
		return sdk.Instance{}, false, sdk.ErrKeyReused
	}
	return e.booking.Instance, e.booking.Key == 0, nil
}

func (e late) Lookup(_ context.Context, key sdk.OnceKey) (sdk.InstanceView, error) {
	switch {
	case key.API == contract.APILate && e.dismissed == "", key.API == contract.APILateSettled && e.booking.Key == 0:
		return sdk.InstanceView{}, sdk.ErrNotFound
	case key.API == contract.APILate:
		text, err := json.Marshal(map[string]any{"message": contract.Inbound{Channel: e.dismissed}, "inbound": contract.InboundStatus{Resolved: time.Unix(1, 0)}})
		return sdk.InstanceView{Variables: text}, err
	case key.API == contract.APILateSettled:
		return e.booking, nil
	}
	return sdk.InstanceView{Ended: true, Variables: []byte(`{"tenantId":"greenbank","transactionId":"t-1","clientCorrelationId":"c-1"}`)}, nil
}

// A hold counts as ended only when its booking goes on, or has come to its end; then whoever asked for the payment hears of it.
func TestALateBookingThatWasStartedBefore(t *testing.T) {
	there := sdk.Instance{Key: 7}
	for _, c := range []struct {
		name   string
		engine late
		want   contract.Outcome
	}{
		{"it is new", late{}, contract.Done},
		{"it runs", late{booking: sdk.InstanceView{Instance: there}}, contract.Done},
		{"it has booked", late{booking: sdk.InstanceView{Instance: there, Ended: true, Completed: true}}, contract.Done},
		{"it was cancelled", late{booking: sdk.InstanceView{Instance: there, Ended: true}}, contract.Unknown},
		{"it was settled at the provider", late{dismissed: contract.ChannelGSMA}, contract.Unknown},
		{"a false fulfilment was dismissed", late{dismissed: contract.ChannelMojaloop}, contract.Done},
		{"the credit is being reversed", late{other: true}, contract.Rejected},
	} {
		t.Run(c.name, func(t *testing.T) {
			var told []contract.EndedPayment
			settle := reaper.LateBookings(c.engine, func(_ context.Context, payment contract.EndedPayment) error {
				told = append(told, payment)
				return nil
			}, "transfer")
			got, err := settle(t.Context(), "greenbank", "t-1")
			if err != nil || got.Outcome != c.want {
				t.Errorf("%+v, %v; want %s", got, err, c.want)
			}
			payment := contract.EndedPayment{Tenant: "greenbank", TransactionID: "t-1", CorrelationID: "c-1"}
			if heard := len(told) == 1 && told[0] == payment; heard != (c.want == contract.Done) {
				t.Errorf("told: %+v", told)
			}
		})
	}
}
