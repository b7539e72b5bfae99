package payments_test

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/sim/amskit/bank"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/internal/testkit/retiredflows"
	"github.com/payhub/payhub/test/oracle"
	"github.com/payhub/payhub/test/payments/dev"
)

// The role connectors needs only Zeebe's protocol. The keys of the ams.* jobs derive from the payment, so each payment moves its amount
// once, although its flow is started three times and the account systems fail.
func TestConnectorsOnARealZeebe(t *testing.T) {
	testkit.Integration(t)
	zeebe, err := oracle.Start(oracle.Program(dev.Root()))
	if errors.Is(err, oracle.ErrAbsent) {
		t.Skip(err)
	}
	if err != nil {
		t.Fatal(err)
	}
	defer zeebe.Close()
	payer, payerURL := startFlakyBank(t, dev.Payer)
	payee, payeeURL := startFlakyBank(t, dev.Payee)
	const tenants = "[{id: greenbank, accountSystem: {kind: http, url: %q}}, {id: bluebank, accountSystem: {kind: http, url: %q}}]"
	data := t.TempDir()
	dev.StartCommand(t, data, "server", "--roles", "[connectors]", "--engine.data", data, "--hub.gateway", zeebe.GRPC,
		"--hub.tenants", fmt.Sprintf(tenants, payerURL, payeeURL))
	const payments, repeats = 40, 3
	startLocalTransfers(t, zeebe.GRPC, payments, repeats)

	books := func() string { return flakyBooks(t, payer) + "; " + flakyBooks(t, payee) }
	const want = "950.0000 of which 950.0000 available, 40 postings; 1050.0000 of which 1050.0000 available, 40 postings"
	// Zeebe's clock is advanced only while nothing happens, so that slow jobs do not time out.
	before, since := books(), time.Now()
	for deadline := since.Add(4 * time.Minute); before != want; time.Sleep(100 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("the banks have %s, want %s", before, want)
		}
		if now := books(); now != before {
			before, since = now, time.Now()
		}
		if time.Since(since) > time.Second {
			if err := zeebe.Move(2 * time.Second); err != nil {
				t.Fatal(err)
			}
			since = time.Now()
		}
	}
}

// startLocalTransfers deploys local-transfer, and starts each payment of 1.25 USD several times.
func startLocalTransfers(t *testing.T, gateway string, payments, repeats int) {
	client, err := hubtest.Dial(gateway)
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
	party := func(phone string) map[string]string {
		return map[string]string{"partyIdType": "MSISDN", "partyIdentifier": phone}
	}
	for i := range payments * repeats {
		variables := map[string]any{
			"transactionId": fmt.Sprintf("6f2d0c1e-0000-5000-8000-%012d", i/repeats), "amount": contract.Amount{Value: "1.25", Currency: "USD"},
			"tenantId": dev.PayerBank, "payeeTenantId": dev.PayeeBank, "payer": party(dev.Payer), "payee": party(dev.Payee),
		}
		testkit.Succeeds(t, "Zeebe starts the flow", func() error {
			_, err := client.Create(t.Context(), retiredflows.LocalTransfer, variables)
			return err
		})
	}
}

// startFlakyBank serves a bank with one account of 1,000 USD. Of 20 requests it fails one before it is executed, and one after.
func startFlakyBank(t *testing.T, phone string) (_ *bank.Core, url string) {
	core := bank.NewCore()
	if _, err := core.Open("customer", bank.Account{Name: "holder", MSISDN: phone, Currency: "USD", Balance: "1000"}); err != nil {
		t.Fatal(err)
	}
	handler := bank.Handler(core, false)
	var requests atomic.Int64
	return core, hubtest.NewServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch requests.Add(1) % 20 {
		case 0:
			w.WriteHeader(http.StatusInternalServerError)
		case 10:
			handler.ServeHTTP(httptest.NewRecorder(), r)
			w.WriteHeader(http.StatusBadGateway)
		default:
			handler.ServeHTTP(w, r)
		}
	})).URL
}

func flakyBooks(t *testing.T, core *bank.Core) string {
	account, err := core.Account("customer")
	if err != nil {
		t.Fatal(err)
	}
	statement, err := core.Statement("customer", 0, 1000)
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf("%s of which %s available, %d postings", account.Balance, account.Available, len(statement.Lines))
}
