package reaper_test

import (
	"context"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/reaper"
)

// ended is an engine with one payment, which has ended with these variables. It has no other call than the look-up.
type ended struct {
	reaper.Recorder
	variables string
}

func (e ended) Lookup(context.Context, sdk.OnceKey) (sdk.InstanceView, error) {
	return sdk.InstanceView{Ended: true, Variables: []byte(e.variables)}, nil
}

// A scheme is asked about a transfer only while the payment does not know that the payee was paid, or may have been: whatever the scheme says
// then, the hold is not released by itself.
func TestWhetherTheSchemeIsAsked(t *testing.T) {
	for _, c := range []struct {
		name, credit string
		want         contract.Outcome
	}{
		{"it has said nothing", `null`, contract.Rejected},
		{"it was asked in vain", `{"outcome":"unknown","source":"timer"}`, contract.Rejected},
		{"it aborted the transfer", `{"outcome":"rejected","source":"scheme"}`, contract.Rejected},
		{"an operator knows that the payee was paid", `{"outcome":"done","source":"operator"}`, contract.Unknown},
		{"it committed the transfer", `{"outcome":"done","source":"scheme"}`, contract.Unknown},
		{"it said COMMITTED with another fulfilment", `{"outcome":"unknown","code":"OTHER","source":"scheme"}`, contract.Unknown},
	} {
		t.Run(c.name, func(t *testing.T) {
			payment := ended{variables: `{"hold":{"outcome":"done"},"credit":` + c.credit + `,"book":{"outcome":"rejected","code":"ACCOUNT_FROZEN"},
				"payeeLookup":{"outcome":"done","fspId":"bluebank"},"terms":{"condition":"C1"},"expiration":"2020-01-01T00:00:00Z","graceSeconds":30,"transferTimeout":120}`}
			got, err := reaper.Lookups(payment, "transfer")(t.Context(), "greenbank", "t-1")
			if err != nil || got.Outcome != c.want {
				t.Errorf("%+v, %v; want %s", got, err, c.want)
			}
			if asked := got.Destination != ""; asked != (c.want == contract.Rejected) {
				t.Errorf("the scheme is asked: %t", asked)
			} else if asked && got.Timeout != "120" {
				t.Errorf("it has %q seconds for its answer, want the payment's 120", got.Timeout)
			}
		})
	}
}
