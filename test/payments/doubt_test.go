//go:build integration || slow

package payments_test

import (
	"encoding/json"
	"testing"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// What is unknown is asked for again by itself: nobody has to decide when the account system comes back.
func TestDoubtEndsByItselfWhenTheAccountSystemAnswersAgain(t *testing.T) {
	for _, target := range []struct{ bank, operation, kind string }{
		{"greenbank", "hold", "answer-lost-after-commit"},
		{"bluebank", "credit", "error-5xx"},
		{"greenbank", "book", "wrong-id"},
	} {
		hubtest.Run(t, target.operation, func(t *testing.T) {
			p := dev.Start(t, "")
			setFaults(t, p,
				dev.Fault{Kind: target.kind, Target: target.bank + "/" + target.operation, Count: 1},
				dev.Fault{Kind: "error-5xx", Target: target.bank + "/status", Share: 1})
			id := p.Begin("comes-back", dev.TransferBody("7.00", "USD"))
			p.Await(id, inDoubtSince(t, p))
			setFaults(t, p)
			if end, _ := p.AwaitEnd(id); end.TransferState != "COMMITTED" {
				t.Errorf("ended %s %+v", end.TransferState, end.ErrorInformation)
			}
			expectMoney(t, p, money(700))
		})
	}
}

// An answer that comes after the caller stopped waiting for it is no answer: the outcome is asked for, and the late
// answer changes nothing.
func TestAnAnswerThatComesTooLate(t *testing.T) {
	for _, target := range []string{"greenbank/hold", "bluebank/credit", "greenbank/book"} {
		hubtest.Run(t, target, func(t *testing.T) {
			p := dev.Start(t, "")
			setFaults(t, p, dev.Fault{Kind: "stall", Target: target, Count: 1, Delay: "20s"})
			id := p.Begin("late", dev.TransferBody("7.00", "USD"))
			if end, _ := p.AwaitEnd(id); end.TransferState != "COMMITTED" {
				t.Errorf("ended %s %+v", end.TransferState, end.ErrorInformation)
			}
			expectMoney(t, p, money(700))
		})
	}
}

// decide publishes an operator's decision as a Zeebe client does.
func decide(t *testing.T, p *dev.Process, transactionID, operation, decision string) {
	t.Helper()
	variables, err := json.Marshal(map[string]any{"operator": map[string]string{"decision": decision, "reason": "seen in the books", "by": "ann"}})
	if err != nil {
		t.Fatal(err)
	}
	_, err = gatewaypb.NewGatewayClient(p.Dial()).PublishMessage(t.Context(), &gatewaypb.PublishMessageRequest{
		Name: "operator-decision", CorrelationKey: transactionID + ":" + operation, Variables: string(variables), TimeToLive: 10_000,
	})
	if err != nil {
		t.Fatal(err)
	}
}

func distinct(states []string) (list []string) {
	for _, s := range states {
		if len(list) == 0 || list[len(list)-1] != s {
			list = append(list, s)
		}
	}
	return list
}
