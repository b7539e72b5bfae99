package phee_test

import (
	"context"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/sdktest"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/mojaloop"
)

// accepting is a scheme that accepts every response to a transfer.
type accepting struct{ mojaloop.Scheme }

func (accepting) AnswerTransfer(context.Context, mojaloop.TransferAnswer) error { return nil }

func TestAnUnknownCreditIsQueriedBeforeTheResponse(t *testing.T) {
	for outcome, want := range map[contract.Outcome]struct{ end, step string }{
		contract.Done:     {"completed", `"book"`},
		contract.Rejected: {"completed", `"release"`},
		contract.None:     {"incident", ""},
		contract.Unknown:  {"incident", ""},
	} {
		t.Run(string(outcome), func(t *testing.T) {
			handler := mojaloop.PayeeTransferResponseWith("blue", accepting{}, func(_ context.Context, r contract.StatusRequest) contract.Result {
				if r.Tenant != "blue" || r.Key != "transfer:credit" {
					t.Errorf("queried %+v", r)
				}
				return contract.Result{Outcome: outcome}
			})
			gateway, client := sdktest.NewGateway(t)
			defer sdktest.Run(t, client, handler)()
			end := gateway.Await(t, gateway.Add(&gatewaypb.ActivatedJob{
				Type: handler.Type(), Retries: 3,
				Variables: `{"tenantId":"blue","transactionId":"t","incomingTransferId":"transfer","transferCreateFailed":true,"credit":{"outcome":"unknown"}}`,
			}), "completed", "incident")
			if end.State != want.end || !strings.Contains(end.Variables, want.step) {
				t.Errorf("%+v, want %+v", end, want)
			}
		})
	}
}
