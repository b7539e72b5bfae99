package sdk_test

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdktest"
	"github.com/payhub/payhub/engine/gatewaypb"
)

func TestAResultThatCannotBeReportedUsesUpTheRetries(t *testing.T) {
	for name, result := range map[string]string{"invalid UTF-8": "Thi\xe8s", "too large": strings.Repeat("x", 5<<20)} {
		var sent atomic.Int32
		outcome := sdk.Done(map[string]rawString{"text": rawString(result)})
		resolve := func(context.Context, sdk.Job[in]) sdk.MaybeUnknown[map[string]rawString] { return outcome }
		do := func(context.Context, sdk.Job[in]) sdk.MaybeUnknown[map[string]rawString] {
			sent.Add(1)
			return outcome
		}
		g, client := sdktest.NewGateway(t)
		sdktest.Run(t, client, sdk.HandleResolving("pay", resolve, sdk.Resolving[in, map[string]rawString]{Do: do}, quick))
		end := g.Await(t, g.Add(&gatewaypb.ActivatedJob{Type: "pay", Retries: 2}), "incident")
		if end.Delivered != 2 || sent.Load() != 1 || !strings.Contains(end.Message, "(done) could not be reported") {
			t.Errorf("%s: %+v after %d requests, want one request and two deliveries", name, end, sent.Load())
		}
	}
}

// rawString is written to JSON unchecked.
type rawString string

func (s rawString) MarshalJSON() ([]byte, error) { return []byte(`"` + s + `"`), nil }
