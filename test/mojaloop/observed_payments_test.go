//go:build integration || slow

package mojaloop

import (
	"fmt"
	"net/http"
	"os"
	"strings"
	"syscall"
	"testing"

	"github.com/google/uuid"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// These are the scenarios of the default flows that reach other code in the flows without legs.
func TestPaymentsWithoutLegs(t *testing.T) {
	configured := map[string]any{"fxProviders": []map[string]any{{"fspId": "fxbank"}}}
	for _, c := range []struct {
		name     string
		settings map[string]any
		test     func(*testing.T, *scheme)
	}{
		{"a bulk", nil, testABulkArrives},
		{"a late bulk", nil, func(t *testing.T, s *scheme) { testALateBulk(t, s, "mojaloop-incoming-transfer") }},
		{"a refund", nil, testARefundOverTheScheme},
		{"a request to pay", nil, testARequestToPay},
		{"conversions", configured, func(t *testing.T, s *scheme) { testPaymentsInAnotherCurrency(t, s, "RESERVED") }},
		{"ISO 20022", map[string]any{"format": "iso20022", "version": "2.0", "reserve": true}, testPaymentsInISO20022},
		{"a forged callback", map[string]any{"reserve": true}, testAnotherParticipantDecidesNothing},
		{"a slow scheme", map[string]any{"reserve": true}, func(t *testing.T, s *scheme) { payOverASlowScheme(t, s, 80) }},
		{"a header and a batch name the DFSP", nil, testNamedDFSP},
		{"a repeated party response", nil, func(t *testing.T, s *scheme) { testARepeatedPartyResponse(t, s, true, 0) }},
		{"the caller's details", nil, func(t *testing.T, s *scheme) {
			expectDetailsInQuote(t, s, func(payment uuid.UUID) uuid.UUID { return uuid.NewSHA1(payment, []byte("quote")) })
		}},
	} {
		hubtest.Run(t, c.name, func(t *testing.T) { c.test(t, newSchemeWithoutLegs(t, c.settings)) })
	}
}

func TestStatusIsWhatTheSchemeAndBothLedgersSayWithoutLegs(t *testing.T) {
	for _, reserve := range []bool{false, true} {
		hubtest.Run(t, fmt.Sprintf("reserve=%t", reserve), func(t *testing.T) {
			testRandomPayments(t, newSchemeWithoutLegs(t, map[string]any{"reserve": reserve}), 40)
		})
	}
}

func TestAQuoteWithoutLegsIsFulfilledOnce(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) { testAQuoteIsFulfilledOnce(newPlayedWithoutLegs(t, "")) })
}

// A flow cannot repeat its lookup, so it may abort.
func TestConcurrentLookupsWithoutLegsPayNoOtherDFSP(t *testing.T) {
	for name, slow := range slowLookups() {
		hubtest.Run(t, name, func(t *testing.T) {
			s := newSchemeWithoutLegs(t, nil)
			for id, want := range beginConcurrentLookups(t, s, slow) {
				s.AwaitEnd(id)
				if transfer, sent := s.hub.Transfer(id); sent && transfer.Payee != want {
					t.Errorf("the payment to %s went to %s", want, transfer.Payee)
				}
			}
		})
	}
}

func TestACopyOfTheFlowWithoutLegsPaysNoOtherDFSP(t *testing.T) {
	model, err := os.ReadFile("testdata/transfer-release-1.bpmn")
	if err != nil {
		t.Fatal(err)
	}
	hubtest.Test(t, func(t *testing.T) {
		s := newSwitch(t, nil, map[string]any{"flows": map[string]string{"payment-transfer": "own-transfer"}})
		s.Process = dev.StartWithoutLegs(t, "", s.flags...)
		renamed := strings.ReplaceAll(string(model), `"mojaloop-transfer"`, `"own-transfer"`)
		if _, err := s.client(t).Deploy(t.Context(), sdk.Resource{Name: "own.bpmn", Content: []byte(renamed)}); err != nil {
			t.Fatal(err)
		}
		for id, want := range beginConcurrentLookups(t, s, dev.TransferBody("10.50", "USD")) {
			s.AwaitEnd(id)
			if transfer, sent := s.hub.Transfer(id); sent && transfer.Payee != want {
				t.Errorf("the payment to %s went to %s", want, transfer.Payee)
			}
		}
	})
}

// One wrong fulfilment is corrected by a query of the scheme. While every response has one, the payment is in doubt and its money held.
func TestAWrongFulfilmentIsNeverSuccess(t *testing.T) {
	hubtest.Test(t, testAWrongFulfilmentIsNeverSuccess)
}

func testAWrongFulfilmentIsNeverSuccess(t *testing.T) {
	s := newSchemeWithoutLegs(t, nil)
	s.fault(t, simhub.Fault{Kind: simhub.WrongFulfilment, To: dev.PayerBank, Share: 1})
	id := s.Begin("wrong", dev.TransferBody("10.50", "USD"))
	now, states := s.Await(id, func(now dev.Transfer) bool {
		askedAgain := s.hub.Faults().List()[0].Hit >= 2
		return now.CompletedTimestamp != nil || askedAgain && now.ErrorInformation != nil
	})
	if now.TransferState != "RESERVED" {
		t.Errorf("went %v with %+v, want RESERVED", states, now.ErrorInformation)
	}
	awaitMoney(t, s, doubt)
}

// A hub that is killed while a payment is on its way finishes it when it is back: nothing of it was in memory alone.
func TestKilledInTheMiddle(t *testing.T) { hubtest.Test(t, testKilledInTheMiddle) }

func testKilledInTheMiddle(t *testing.T) {
	s := newSchemeWithoutLegs(t, nil)
	s.fault(t, simhub.Fault{Kind: simhub.Late, Delay: "1s", Method: http.MethodPut, Resource: "transfers", To: dev.PayerBank})
	id := s.Begin("killed", dev.TransferBody("10.50", "USD"))
	awaitMoney(t, s, doubt) // the payee is credited, and the payer has not heard of it
	s.restart(t, syscall.SIGKILL)
	if end, states := s.AwaitEnd(id); end.TransferState != "COMMITTED" {
		t.Errorf("went %v and ended %+v", states, end)
	}
	awaitMoney(t, s, paid)
	s.CheckBooks()
}

// lookupRecords are those of a tenant with its own flows: one for each hour that a party's lookup is near, and the clock starts at 00:00.
const lookupRecords = "payment-record:2"

// The payer has its payment and the lookup that it calls. The payee has one instance for each of the scheme's three requests.
func TestCallbacksOfAPaymentCostNoInstance(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newSchemeWithoutLegs(t, nil)
		s.fault(t, simhub.Fault{Kind: simhub.Late, Method: http.MethodPut, Share: 1, Delay: "10ms"}) // none overtakes its job's completion
		var id string
		const want = "mojaloop-incoming-transfer:1 mojaloop-party:1 mojaloop-party-lookup:1 mojaloop-quote:1 mojaloop-transfer:1 " +
			lookupRecords
		s.ExpectInstances(want, func() {
			id = s.Begin("one", dev.TransferBody("10.50", "USD"))
			if end, _ := s.AwaitEnd(id); end.TransferState != "COMMITTED" {
				t.Errorf("the payment is %s", end.TransferState)
			}
		})
		shown := s.Ask(http.MethodGet, "/api/v1/transfers/"+id+"/record", "").Body
		if !strings.Contains(shown, "message mojaloop.transfers COMMITTED") {
			t.Errorf("the journal lacks the scheme's response: %s", shown)
		}
	})
}

func TestTheDebitCapHasItsOwnErrorAndMetric(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newSchemeWithoutLegs(t, map[string]any{"reserve": true})
		s.hub.SetNetDebitCap(dev.PayerBank, money.Amount{Minor: 10_00, Currency: "USD"})
		end, _ := s.AwaitEnd(s.Begin("one", dev.TransferBody("10.50", "USD")))
		if end.Code() != "PayerFspDebitCapReached" {
			t.Errorf("the payment ended with %+v", end.ErrorInformation)
		}
		s.awaitMetric(t, `payhub_mojaloop_debit_cap_rejections_total{tenant="greenbank"} 1`)
		awaitMoney(t, s, unpaid)
	})
}

// The examples of API Definition §5.1.1, with a payee that takes a fee of 2 and pays a commission of 1.
func TestFeesAndCommissions(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newSchemeWithoutLegs(t, nil)
		if _, err := s.hub.AddPeer(simhub.PeerOptions{FSPID: "pinkbank", Fee: "2", Commission: "1", Accounts: []simhub.PeerAccount{
			{PartyIDType: "MSISDN", PartyIdentifier: abroad, Balance: money.Amount{Currency: "USD"}},
		}}); err != nil {
			t.Fatal(err)
		}
		statement := "Transfer ID,Amount,Currency\n"
		for _, c := range []struct{ amountType, amount, want string }{
			{"SEND", "100.00", "COMMITTED, transfer 99, payee 98.00, green 900.00 (held 0.00)"},
			{"RECEIVE", "100.00", "COMMITTED, transfer 101, payee 198.00, green 799.00 (held 0.00)"},
			{"RECEIVE", "5.00", "ABORTED, transfer , payee 198.00, green 799.00 (held 0.00)"}, // the fee is above the limit
		} {
			body := strings.Replace(dev.TransferBody(c.amount, "USD"), dev.Payee, abroad, 1)
			id := s.Begin(c.amountType+c.amount, strings.TrimSuffix(strings.TrimSpace(body), "}")+`,"amountType":"`+c.amountType+`"}`)
			end, _ := s.AwaitEnd(id)
			transfer, _ := s.hub.Transfer(id)
			accounts, _ := s.hub.Accounts("pinkbank")
			got := fmt.Sprintf("%s, transfer %s, payee %s, %s",
				end.TransferState, transfer.Amount.Amount, accounts[0].Balance.Decimal(), s.Money())
			if !strings.HasPrefix(got, c.want) {
				t.Errorf("%s %s: %s (%+v)\nwant %s", c.amountType, c.amount, got, end.ErrorInformation, c.want)
			}
			if end.TransferState == "COMMITTED" {
				statement += id + "," + transfer.Amount.Amount + ",USD\n"
			}
		}
		s.ExpectReconciled(dev.PayerBank, statement)
		breaks := s.Reconcile(dev.PayerBank, strings.Replace(statement, ",99,", ",98,", 1)).Breaks
		if len(breaks) != 1 || breaks[0].FoundAmount != "98.00" {
			t.Errorf("a statement with another amount: %+v", breaks)
		}
	})
}
