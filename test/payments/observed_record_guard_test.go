package payments_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/flows"
	cash "github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/internal/testkit/retiredflows"
	"github.com/payhub/payhub/test/payments/dev"
)

// onFineract returns the flags of a hub whose two tenants have their accounts at a mock of Fineract.
func onFineract(t *testing.T) []string { return onFineractCharging(t, 0) }

// onFineractCharging is onFineract with a withdrawal charge, in cents.
func onFineractCharging(t *testing.T, charge int64) []string {
	t.Helper()
	_, flags := startFineract(t, charge)
	return flags
}

// startFineract is onFineractCharging that also returns the simulator.
func startFineract(t *testing.T, charge int64) (*fineractdouble.Server, []string) {
	t.Helper()
	core := fineractdouble.New(fineractdouble.Options{
		Tenants: []string{dev.PayerBank, dev.PayeeBank}, User: "hub", Password: "hub", Now: time.Now, WithdrawalFee: charge,
	})
	server, tenants := hubtest.NewServer(t, core), ""
	for _, bank := range [][3]string{{dev.PayerBank, dev.Payer, dev.PayeeBank}, {dev.PayeeBank, dev.Payee, dev.PayerBank}} {
		err := core.OpenAccount(fineractdouble.Account{
			Tenant: bank[0], ExternalID: bank[0] + "-1", Holder: "Ada", Opening: cash.Amount{Minor: 100_000, Currency: "USD"},
			Aliases: []ams.PartyID{{Type: "MSISDN", Identifier: bank[1]}},
		})
		if err != nil {
			t.Fatal(err)
		}
		tenants += fmt.Sprintf("{id: %s, defaultPayee: %s, accountSystem: {kind: fineract, url: %q, tenant: %[1]s, user: hub, password: hub}},",
			bank[0], bank[2], server.URL+fineractdouble.Root)
	}
	return core, []string{"--hub.tenants", "[" + tenants + "]"}
}

func TestTheGuardsIntentsLiveAsLongAsThePayment(t *testing.T) {
	testkit.Integration(t)
	hubtest.Test(t, func(t *testing.T) {
		h := startCustom(t, "credit_payee", append(onFineract(t), "--engine.idempotency.retention", "5s")...)
		id, job := h.pay("slow")
		time.Sleep(12 * time.Second)
		h.complete(job, "")
		if end, _ := h.AwaitEnd(id); end.TransferState != "COMMITTED" {
			t.Errorf("the payment is %s %+v", end.TransferState, end.ErrorInformation)
		}
		expectListed(t, h.Process, id, "COMMITTED")
		var notes struct{ Items []instanceRow }
		h.Ask(http.MethodGet, "/api/v1/instances?processDefinitionId="+flows.AccountNote, "").JSON(t, &notes)
		if len(notes.Items) > 0 {
			t.Errorf("the payment needed %d instances of %s", len(notes.Items), flows.AccountNote)
		}
	})
}

// A payment without a journal has its notes in instances of their own, which expire first.
func TestTheGuardRecoversAHoldWhoseNotesAreGone(t *testing.T) {
	testkit.Integration(t)
	hubtest.Test(t, func(t *testing.T) {
		h := startCustom(t, "credit_payee", append(onFineract(t), "--engine.idempotency.retention", "5s")...)
		const id = "6f2d0c1e-0000-5000-8000-000000000001"
		startWithoutJournal(t, h.Process, id)
		job := h.take()
		time.Sleep(12 * time.Second)
		h.complete(job, "")
		if end, _ := h.AwaitEnd(id); end.TransferState != "COMMITTED" {
			t.Errorf("the payment is %s %+v", end.TransferState, end.ErrorInformation)
		}
	})
}

func startWithoutJournal(t *testing.T, p *dev.Process, id string) {
	t.Helper()
	_, err := enginepb.NewEngineClient(p.Dial()).CreateOnce(t.Context(), &enginepb.CreateOnceRequest{
		TenantId: dev.PayerBank, Api: "transfer", IdempotencyKey: id, BodyHash: []byte{1}, BpmnProcessId: retiredflows.LocalTransfer,
		Variables: fmt.Sprintf(`{"transactionId":%q,"tenantId":"greenbank","payeeTenantId":"bluebank","payer":{"partyIdType":"MSISDN","partyIdentifier":%q},`+
			`"payee":{"partyIdType":"MSISDN","partyIdentifier":%q},"amount":{"amount":"10.00","currency":"USD"}}`, id, dev.Payer, dev.Payee),
	})
	if err != nil {
		t.Fatal(err)
	}
}
