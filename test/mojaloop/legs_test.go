//go:build integration || slow

package mojaloop

import (
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// expectTheSwitchsBooks waits until both ledgers show what the switch has committed, which is one transfer of 10.50 or none.
func (s *scheme) expectTheSwitchsBooks(t *testing.T, want string) {
	t.Helper()
	for until := time.Now().Add(3 * time.Minute); s.Money() != want && time.Now().Before(until); {
		sleep()
	}
	awaitMoney(t, s, want)
	s.CheckBooks()
	committed := 0
	for _, transfer := range s.hub.Transfers() {
		if transfer.State == fspiop.StateCommitted {
			committed++
		}
	}
	if books := map[int]string{0: unpaid, 1: paid}[committed]; books != want {
		t.Errorf("the switch has committed %d transfers, and the ledgers have %s", committed, want)
	}
}

func TestLegsFollowTheSwitch(t *testing.T) {
	to := func(bank, method, resource, kind, delay string) simhub.Fault {
		return simhub.Fault{Kind: kind, Delay: delay, Method: method, Resource: resource, To: bank, Error: new(bool)}
	}
	from := func(bank, method, kind string) simhub.Fault {
		return simhub.Fault{Kind: kind, Method: method, Resource: "transfers", From: bank}
	}
	const put, post, patch = http.MethodPut, http.MethodPost, http.MethodPatch
	for _, c := range []struct {
		name, version string
		fault         simhub.Fault
		books         string
	}{
		{"version 1.0 has no PATCH", "1.0", to(dev.PayeeBank, put, "transfers", simhub.Late, "1s"), paid},
		{"the party is lost", "1.1", to(dev.PayerBank, put, "parties", simhub.Lost, ""), paid},
		{"the quote is lost", "1.1", to(dev.PayerBank, put, "quotes", simhub.Lost, ""), paid},
		{"the quote comes twice", "1.1", to(dev.PayerBank, put, "quotes", simhub.Double, "2s"), paid},
		{"the quote has a wrong signature", "1.1", to(dev.PayerBank, put, "quotes", simhub.WrongSignature, ""), paid},
		{"the quote's request is lost", "1.1", to(dev.PayeeBank, post, "quotes", simhub.Lost, ""), paid},
		{"the quote's request comes twice", "1.1", to(dev.PayeeBank, post, "quotes", simhub.Double, ""), paid},
		{"the switch does not respond to the fulfilment", "1.1", from(dev.PayeeBank, put, simhub.Unanswered), paid},
		{"the transfer comes twice", "1.1", to(dev.PayeeBank, post, "transfers", simhub.Double, ""), paid},
		{"the transfer is lost", "1.1", to(dev.PayeeBank, post, "transfers", simhub.Lost, ""), unpaid},
		{"the payer's notice is lost", "1.1", to(dev.PayerBank, put, "transfers", simhub.Lost, ""), paid},
		{"the payer's notice is contradicted", "1.1", to(dev.PayerBank, put, "transfers", simhub.Contradictory, "1s"), paid},
		{"the payer's notice has a wrong fulfilment", "1.1", to(dev.PayerBank, put, "transfers", simhub.WrongFulfilment, ""), paid},
		{"the PATCH is lost", "1.1", to(dev.PayeeBank, patch, "transfers", simhub.Lost, ""), paid},
		{"the PATCH comes twice", "1.1", to(dev.PayeeBank, patch, "transfers", simhub.Double, "1s"), paid},
		{"the switch does not respond to the transfer", "1.1", from(dev.PayerBank, post, simhub.Unanswered), paid},
		{"the switch does not take the fulfilment", "1.1", from(dev.PayeeBank, put, simhub.Unavailable), paid},
	} {
		hubtest.Run(t, c.name, func(t *testing.T) {
			s := newScheme(t, map[string]any{"version": c.version}, nil)
			s.fault(t, c.fault)
			end, states := s.AwaitEnd(s.Begin("one", dev.TransferBody("10.50", "USD")))
			if want := map[string]string{paid: "COMMITTED", unpaid: "ABORTED"}[c.books]; end.TransferState != want {
				t.Errorf("went %v and ended %+v, want %s", states, end.ErrorInformation, want)
			}
			s.expectTheSwitchsBooks(t, c.books)
			if s.hub.Faults().List()[0].Hit == 0 {
				t.Error("the fault hit nothing")
			}
		})
	}
}

func TestBothSidesOfAPaymentHaveLegs(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newScheme(t, nil, nil)
		s.fault(t, simhub.Fault{Kind: simhub.Late, Method: http.MethodPut, Share: 1, Delay: "10ms"})
		s.ExpectInstances("mojaloop-party:1 mojaloop-quote:1 payment-collection:1 payment-payout:1", func() {
			s.AwaitEnd(s.Begin("one", dev.TransferBody("10.50", "USD")))
		})
		s.expectTheSwitchsBooks(t, paid)
	})
}

func TestLegsKeepTheirBudgetAsPayer(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		export := t.TempDir()
		s := newScheme(t, nil, nil, dev.ExportTo(export)...)
		s.addPayee(t, simhub.PeerOptions{})
		body := strings.Replace(dev.TransferBody("10.50", "USD"), dev.Payee, abroad, 1)
		time.Sleep(10 * time.Minute) // Until then, a lookup also checks for the named lookups of the node's previous run.
		s.ExpectBudget(export, dev.Budget{Commands: 9, Reads: 1, Records: 110}, func(n int) int {
			s.Begin(fmt.Sprint(n), body)
			return 0
		})
		awaitMoney(t, s, "green 968.50 (held 0.00), blue 0.00")
	})
}

func TestAWrongFulfilmentBooksNoLeg(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newScheme(t, nil, nil)
		s.fault(t, simhub.Fault{Kind: simhub.WrongFulfilment, To: dev.PayerBank, Share: 1})
		s.Await(s.Begin("wrong", dev.TransferBody("10.50", "USD")), func(now dev.Transfer) bool { return now.ErrorInformation != nil })
		awaitMoney(t, s, doubt)
	})
}

func TestLegsSurviveAKill(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newScheme(t, nil, nil)
		s.fault(t, simhub.Fault{Kind: simhub.Lost, Method: http.MethodPut, Resource: "transfers", To: dev.PayerBank})
		id := s.Begin("killed", dev.TransferBody("10.50", "USD"))
		awaitMoney(t, s, doubt)
		s.restart(t, syscall.SIGKILL)
		if end, states := s.AwaitEnd(id); end.TransferState != "COMMITTED" {
			t.Errorf("went %v and ended %+v", states, end)
		}
		s.expectTheSwitchsBooks(t, paid)
	})
}

// addPayee adds a simulated institution with one customer.
func (s *scheme) addPayee(t *testing.T, o simhub.PeerOptions) {
	t.Helper()
	o.FSPID = "pinkbank"
	o.Accounts = []simhub.PeerAccount{{PartyIDType: "MSISDN", PartyIdentifier: abroad, Balance: money.Amount{Currency: "USD"}}}
	if _, err := s.hub.AddPeer(o); err != nil {
		t.Fatal(err)
	}
}

// The payee takes a fee of 2 and pays a commission of 1. The legs on the rail must equal the switch's transfers.
func TestFeesAndCommissionsAreLegs(t *testing.T) {
	testFeesAndCommissions(t, "fspiop")
	testFeesAndCommissions(t, "iso20022")
}

func testFeesAndCommissions(t *testing.T, format string) {
	hubtest.Run(t, format, func(t *testing.T) {
		s := newScheme(t, map[string]any{"format": format, "version": "2.0"}, nil)
		s.addPayee(t, simhub.PeerOptions{Fee: "2", Commission: "1"})
		statement := "Transfer ID,Amount,Currency\n"
		for _, c := range []struct{ amountType, amount, want string }{
			{"SEND", "100.00", "COMMITTED, transfer 99, green 900.00 (held 0.00)"},
			{"RECEIVE", "100.00", "COMMITTED, transfer 101, green 799.00 (held 0.00)"},
			{"RECEIVE", "5.00", "ABORTED, transfer , green 799.00 (held 0.00)"}, // the fee is above the limit
		} {
			body := strings.TrimSuffix(strings.TrimSpace(strings.Replace(dev.TransferBody(c.amount, "USD"), dev.Payee, abroad, 1)), "}")
			id := s.Begin(c.amountType+c.amount, body+`,"amountType":"`+c.amountType+`"}`)
			end, _ := s.AwaitEnd(id)
			transfer, _ := s.hub.Transfer(id)
			if got := fmt.Sprintf("%s, transfer %s, %s", end.TransferState, transfer.Amount.Amount, s.Money()); !strings.HasPrefix(got, c.want) {
				t.Errorf("%s %s: %s (%+v)\nwant %s", c.amountType, c.amount, got, end.ErrorInformation, c.want)
			}
			if end.TransferState == "COMMITTED" {
				statement += id + "," + transfer.Amount.Amount + ",USD\n"
			}
		}
		s.ExpectReconciled(dev.PayerBank, statement)
	})
}

func TestRejectedLegsTakeNothing(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newScheme(t, nil, nil)
		for code, body := range map[string]string{
			"PayeeNotFound":            strings.Replace(dev.TransferBody("10.50", "USD"), dev.Payee, "27999999999", 1),
			"PayerInsufficientBalance": dev.TransferBody("1000.01", "USD"),
		} {
			if end, _ := s.AwaitEnd(s.Begin(code, body)); end.TransferState != "ABORTED" || end.Code() != code {
				t.Errorf("the payment is %s with %+v, want %s", end.TransferState, end.ErrorInformation, code)
			}
		}
		s.expectTheSwitchsBooks(t, unpaid)
	})
}

// The quote expires while the payer thinks, so the transfer needs a second one.
func TestLegsGetANewQuoteAfterALateConfirmation(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newScheme(t, nil, map[string]any{"times": map[string]any{"consentTime": "1h"}})
		id := s.Begin("confirmed", `{"confirm":true,`+dev.TransferBody("10.50", "USD")[1:])
		time.Sleep(6 * time.Minute)
		s.expectTheSwitchsBooks(t, unpaid)
		a := s.Ask(http.MethodPost, "/channel/transfer/"+id+"/consent", `{"accept":true}`,
			"Platform-TenantId: "+dev.PayerBank, "Content-Type: application/json")
		if a.Status/100 != 2 {
			t.Fatalf("the confirmation: %d %s", a.Status, a.Body)
		}
		s.expectTheSwitchsBooks(t, paid)
	})
}

func TestTheDebitCapPausesTheLegs(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newScheme(t, nil, nil)
		s.hub.SetNetDebitCap(dev.PayerBank, money.Amount{Minor: 10_00, Currency: "USD"})
		s.Begin("one", dev.TransferBody("10.50", "USD"))
		s.awaitMetric(t, `payhub_mojaloop_debit_cap_rejections_total{tenant="greenbank"} 1`)
		time.Sleep(time.Minute)
		awaitMoney(t, s, "green 1000.00 (held 10.50), blue 0.00")
		s.hub.SetNetDebitCap(dev.PayerBank, money.Amount{Minor: 100_00, Currency: "USD"})
		a := s.Ask(http.MethodPost, "/api/v1/rails/greenbank/mojaloop/resume", `{"reason":"the cap is raised"}`,
			"Content-Type: application/json", "X-Operator: grace")
		if a.Status/100 != 2 {
			t.Fatalf("resuming the rail: %d %s", a.Status, a.Body)
		}
		s.expectTheSwitchsBooks(t, paid)
	})
}

func TestLegsDeclineATransferWhoseQuoteHasExpired(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newScheme(t, map[string]any{"expiry": "10m"}, nil)
		s.fault(t, simhub.Fault{Kind: simhub.Late, Method: http.MethodPost, Resource: "transfers", Delay: "301s"})
		id := s.Begin("one", dev.TransferBody("10.50", "USD"))
		time.Sleep(305 * time.Second)
		if transfer, _ := s.hub.Transfer(id); transfer.Error == nil || transfer.Error.ErrorCode != fspiop.CodeQuoteExpired {
			t.Errorf("the transfer is %s with %+v", transfer.State, transfer.Error)
		}
		s.expectTheSwitchsBooks(t, unpaid)
	})
}

// The backup has neither the quote nor the hold nor the transfer, and the switch commits before the restore. If the quote has changed
// the legs, the payment needs the recorded ones.
func TestLegsFindTheirTransferAfterARestore(t *testing.T) {
	for fee, books := range map[string]string{"": "green 900.00 (held 0.00), blue 0.00", "2": "green 898.00 (held 0.00), blue 0.00"} {
		hubtest.Run(t, "fee "+fee, func(t *testing.T) {
			store, data, since := t.TempDir(), t.TempDir(), time.Now().Format(time.RFC3339)
			s := newScheme(t, nil, nil, "--backup.store", store)
			s.addPayee(t, simhub.PeerOptions{Fee: fee})
			run := func(args ...string) {
				if r := dev.Run(t, nil, args...); r.Code != 0 {
					t.Fatalf("%+v", r)
				}
			}
			s.fault(t, simhub.Fault{Kind: simhub.Late, Method: http.MethodPut, Resource: "quotes", Delay: "8s"})
			id := s.Begin("one", `{"amountType":"RECEIVE",`+strings.Replace(dev.TransferBody("100.00", "USD"), dev.Payee, abroad, 1)[1:])
			time.Sleep(time.Second)
			run("backup", "create", "--backup", "7", "--management-address", s.Addresses.Management)
			if len(s.hub.Transfers()) > 0 {
				t.Fatal("the backup is not from before the transfer")
			}
			s.AwaitEnd(id)
			time.Sleep(time.Second) // the operations store catches up
			s.End(syscall.SIGTERM)
			old := s.Data
			run("backup", "restore", "--from", store, "--backup", "7", "--data", data, "--old-data", old)
			s.Process = dev.Start(t, data, s.flags...)
			if fee != "" {
				time.Sleep(time.Minute)
				if now := s.Show(id); now.CompletedTimestamp != nil {
					t.Fatalf("without its recorded legs the payment is %s", now.TransferState)
				}
				run("backup", "recover", "--store", filepath.Join(old, "operations.db"), "--since", since, "--address", s.Addresses.GRPC)
			}
			for until := time.Now().Add(3 * time.Minute); s.Show(id).TransferState != "COMMITTED"; time.Sleep(time.Second) {
				if time.Now().After(until) {
					t.Fatalf("the payment is %+v", s.Show(id).ErrorInformation)
				}
			}
			awaitMoney(t, s, books)
			s.CheckBooks()
			if n := len(s.hub.Transfers()); n != 1 {
				t.Errorf("the switch has %d transfers", n)
			}
		})
	}
}
