//go:build integration || slow

package payments_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// job is a released account-system task whose result goes to the variable with the task's id.
func job(id, operation, request string) string {
	return fmt.Sprintf(`<serviceTask id=%q><extensionElements><z:taskDefinition type="ams.%s"/>`+
		`<z:ioMapping><z:input source='=%s' target="request"/>`+
		`<z:output source="=result" target=%q/></z:ioMapping></extensionElements></serviceTask>`,
		id, operation, request, strings.TrimSuffix(id, "2"))
}

func creditOf(key, amount string) string {
	return fmt.Sprintf(`{tenant: payeeTenantId, key: %s, account: "blue-1", amount: %s}`, key, amount)
}

// Each flow has an honest mistake, and no gateway that looks at a result.
func TestAMistakeInAReleasedFlowMovesNoMoney(t *testing.T) {
	var (
		hold     = job("hold", "hold", `{tenant: tenantId, key: transactionId + ":hold", account: "green-1", amount: amount}`)
		credit   = job("credit", "credit", creditOf(`transactionId + ":credit"`, "amount"))
		book     = job("book", "book", `{tenant: tenantId, key: transactionId + ":book", holdKey: transactionId + ":hold", amount: amount}`)
		fee      = job("extra", "credit", creditOf(`transactionId + ":fee"`, `{amount: "1.00", currency: "USD"}`))
		constant = job("credit", "credit", creditOf(`"credit"`, "amount"))
		twice    = strings.Replace(job("credit", "credit", creditOf(`transactionId + ":credit:" + string(loopCounter)`, "amount")),
			"</serviceTask>",
			`<multiInstanceLoopCharacteristics><extensionElements><z:loopCharacteristics inputCollection="=[1, 2]"/></extensionElements>`+
				`</multiInstanceLoopCharacteristics></serviceTask>`, 1)
		undoCredit = job("undo", "reverse", `{tenant: payeeTenantId, key: transactionId + ":undo", originalKey: transactionId + ":credit"}`)
		undoBook   = job("unbook", "reverse", `{tenant: tenantId, key: transactionId + ":unbook", originalKey: transactionId + ":book"}`)
		timer      = `<boundaryEvent id="late" attachedToRef="credit">` +
			`<timerEventDefinition><timeDuration>PT2S</timeDuration></timerEventDefinition>` +
			`</boundaryEvent>` + job("credit2", "credit", creditOf(`transactionId + ":credit:2"`, "amount")) +
			`<sequenceFlow id="again" sourceRef="late" targetRef="credit2"/><sequenceFlow id="on" sourceRef="credit2" targetRef="book"/>`
	)
	cases := []struct {
		name, amount, more string
		nodes              []string
		fault              dev.Fault
		state              string
	}{
		{name: "no gateway after a rejected hold", amount: "5000.00", nodes: []string{hold, credit}, state: "ABORTED"},
		{
			name: "a retry under a new key", amount: "10.00", more: timer, nodes: []string{hold, credit, book}, state: "COMMITTED",
			fault: dev.Fault{Kind: "stall", Target: "bluebank/credit", Count: 1, Delay: "5s"},
		},
		{name: "a multi-instance credit", amount: "10.00", nodes: []string{hold, twice, book}, state: "COMMITTED"},
		{name: "a key without the id", amount: "10.00", nodes: []string{hold, constant, book}, state: "COMMITTED"},
		{name: "the same key again", amount: "10.00", nodes: []string{hold, constant, book}, state: "ABORTED"},
		{name: "a fee that is not held", amount: "10.00", nodes: []string{hold, credit, book, fee}, state: "COMMITTED"},
		{name: "compensation after the booking", amount: "10.00", nodes: []string{hold, credit, book, undoCredit, undoBook}, state: "COMMITTED"},
	}
	hubtest.Test(t, func(t *testing.T) {
		h := startBound(t, "flows: {payment-transfer: own}, jobs: [{type: initiate-kyc, step: none}]", "")
		paid := 0
		for _, c := range cases {
			h.deployModels(process("own", c.more, c.nodes...))
			if c.fault.Kind != "" {
				setFaults(t, h.Process, c.fault)
			}
			id := h.Begin(c.name, dev.TransferBody(c.amount, "USD"))
			time.Sleep(10 * time.Second)
			if end, _ := h.AwaitEnd(id); end.TransferState != c.state {
				t.Errorf("%s: the payment is %s (%+v), want %s", c.name, end.TransferState, end.ErrorInformation, c.state)
			}
			if c.state == "COMMITTED" {
				paid += 10
			}
			if got, want := h.Money(), fmt.Sprintf("green %d.00 (held 0.00), blue %d.00", 1000-paid, paid); got != want {
				t.Fatalf("%s: the books say %s, want %s", c.name, got, want)
			}
		}

		// A task that is declared harmless is not taken for a money task because of its name.
		kyc := `<serviceTask id="kyc"><extensionElements><z:taskDefinition type="initiate-kyc"/></extensionElements></serviceTask>`
		h.deployModels(process("own", onRejection, kyc, hold, credit, book))
		id := h.Begin("screened", dev.TransferBody("10.00", "USD"))
		if _, err := h.client.Gateway().ThrowError(t.Context(),
			&gatewaypb.ThrowErrorRequest{JobKey: h.nextJob("initiate-kyc").Key, ErrorCode: "KYC"}); err != nil {
			t.Fatal(err)
		}
		h.expectEnd(id, "ABORTED KYC")
	})
}
