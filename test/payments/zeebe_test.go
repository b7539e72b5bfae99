//go:build slow

package payments_test

import (
	"errors"
	"fmt"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/internal/sim/chaos/books"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/internal/testkit/phee/retiredflows"
	"github.com/payhub/payhub/test/oracle"
	"github.com/payhub/payhub/test/payments/dev"
)

// The role connectors needs only Zeebe's protocol. The keys of the ams.* jobs derive from the payment, so each payment moves its amount
// once, although its flow runs three times.
func TestConnectorsOnARealZeebe(t *testing.T) {
	zeebe, err := oracle.Start(oracle.Program(dev.Root()))
	if errors.Is(err, oracle.ErrAbsent) {
		t.Skip(err)
	}
	if err != nil {
		t.Fatal(err)
	}
	defer zeebe.Close()
	p := dev.Start(t, "", "--roles", "[connectors]", "--hub.gateway", zeebe.GRPC)
	client, err := hubtest.Dial(zeebe.GRPC)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	called, _ := flows.Find(flows.ResolveOutcome)
	testkit.Succeeds(t, "Zeebe accepts the flows", func() error { // a JVM that has just started is slow
		_, err := client.Deploy(t.Context(), sdk.Resource{Name: called.File, Content: called.BPMN()},
			sdk.Resource{Name: "local-transfer.bpmn", Content: retiredflows.BPMN(retiredflows.LocalTransfer)})
		return err
	})

	const payments, repeats = 10, 3
	idOf := func(payment int) string { return fmt.Sprintf("6f2d0c1e-0000-5000-8000-%012d", payment) }
	var running sync.WaitGroup
	for payment := range payments {
		running.Go(func() {
			for range repeats {
				runLocalTransfer(t, client, idOf(payment))
			}
		})
	}
	running.Wait()
	if p.End(syscall.SIGTERM) != 0 {
		t.Fatal("payhub did not end in order")
	}
	payer, payee := ledgerFile(t, p, dev.PayerBank), ledgerFile(t, p, dev.PayeeBank)
	books.AtRest("payer's", payer, t.Errorf, t.Errorf)
	books.AtRest("payee's", payee, t.Errorf, t.Errorf)
	debits, credits := books.Footprints(payer), books.Footprints(payee)
	for payment := range payments {
		if id := idOf(payment); !debits[id].Is("book", -125) || !credits[id].Is("credit", 125) {
			t.Errorf("payment %s: the payer's ledger has %+v, the payee's %+v", id, debits[id], credits[id])
		}
	}
}

// runLocalTransfer pays 1.25 USD, and waits for the end of the flow.
func runLocalTransfer(t *testing.T, client *sdk.Client, id string) {
	t.Helper()
	variables := fmt.Sprintf(`{"transactionId":%q,"tenantId":"greenbank","payeeTenantId":"bluebank",`+
		`"payer":{"partyIdType":"MSISDN","partyIdentifier":%q},"payee":{"partyIdType":"MSISDN","partyIdentifier":%q},`+
		`"amount":{"amount":"1.25","currency":"USD"}}`, id, dev.Payer, dev.Payee)
	_, err := client.Gateway().CreateProcessInstanceWithResult(t.Context(), &gatewaypb.CreateProcessInstanceWithResultRequest{
		Request:        &gatewaypb.CreateProcessInstanceRequest{BpmnProcessId: retiredflows.LocalTransfer, Version: -1, Variables: variables},
		RequestTimeout: time.Minute.Milliseconds(),
	})
	if err != nil {
		t.Errorf("payment %s: %v", id, err)
	}
}
