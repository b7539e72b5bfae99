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

	"github.com/google/uuid"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// newConvertingScheme is newScheme with a payee in shillings, and a provider that sells 125 KES for 10.00 USD.
func newConvertingScheme(t *testing.T, settings, more map[string]any, flags ...string) *scheme {
	t.Helper()
	s := newScheme(t, settings, more, flags...)
	shillings := simhub.PeerAccount{PartyIDType: "MSISDN", PartyIdentifier: abroad, Balance: money.Amount{Currency: "KES"}}
	for _, peer := range []simhub.PeerOptions{
		{FSPID: "pinkbank", Accounts: []simhub.PeerAccount{shillings}},
		{FSPID: "fxbank", Rates: []simhub.PeerRate{{Source: "USD", Target: "KES", Rate: "12.5"}}},
	} {
		if _, err := s.hub.AddPeer(peer); err != nil {
			t.Fatal(err)
		}
	}
	return s
}

func conversionBody(shillings string) string {
	return `{"payerCurrency":"USD",` + strings.Replace(dev.TransferBody(shillings, "KES"), dev.Payee, abroad, 1)[1:]
}

func consent(t *testing.T, s *scheme, id string) string {
	t.Helper()
	s.awaitExchange(t, id)
	a := s.Ask(http.MethodPost, "/channel/transfer/"+id+"/consent", `{"accept":true}`,
		"Platform-TenantId: "+dev.PayerBank, "Content-Type: application/json")
	if a.Status != http.StatusOK {
		t.Fatalf("the consent: %d %s", a.Status, a.Body)
	}
	return id
}

// expectEnd waits longer than a transfer's expiry for a state, which for ABORTED is followed by its code.
func expectEnd(t *testing.T, s *scheme, id, want string) {
	t.Helper()
	for until := time.Now().Add(3 * time.Minute); s.Show(id).CompletedTimestamp == nil && time.Now().Before(until); {
		time.Sleep(time.Second)
	}
	if end := s.Show(id); strings.TrimSpace(end.TransferState+" "+end.Code()) != want {
		t.Fatalf("the payment is %s with %+v, want %s", end.TransferState, end.ErrorInformation, want)
	}
}

// expectConversions compares the ledger, the payee and the switch with a number of payments of 125 KES.
func expectConversions(t *testing.T, s *scheme, n int64) {
	t.Helper()
	awaitMoney(t, s, fmt.Sprintf("green %d.00 (held 0.00), blue 0.00", 1000-10*n))
	if accounts, _ := s.hub.Accounts("pinkbank"); accounts[0].Balance.Minor != n*125_00 {
		t.Errorf("the payee has %s after %d payments", accounts[0].Balance, n)
	}
	for _, p := range s.hub.Positions() {
		if p.FSPID == dev.PayerBank && p.Net != (money.Amount{Minor: -n * 10_00, Currency: "USD"}) {
			t.Errorf("the position is %s after %d payments", p.Net, n)
		}
	}
	s.CheckBooks()
}

// The tariff takes 0.25 and rejects more than 100, so it passes 125 KES only if it sees their cost.
func TestAConversionHasTheChecksOfAPayout(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		settings := tariff()
		settings["fees"] = map[string]any{"accounts": map[string]any{"USD": "fees"}, "maxPercent": 3}
		settings["payerLimits"] = []map[string]any{{"period": "month", "amount": "25", "currency": "USD"}}
		settings["routes"] = []map[string]any{{"prefix": "27", "rails": []string{"mojaloop"}}}
		s := newConvertingScheme(t, nil, settings, "--flows", filepath.Join(dev.Root(), "examples", "fees-and-limits"))
		s.run(t, openFeeAccount)
		id := s.Begin("first", conversionBody("125"))
		testkit.Contains(t, `"total":{"amount":"10.25","currency":"USD"},"payeeAmount":{"amount":"125.00","currency":"KES"}`, func() string {
			return s.Ask(http.MethodGet, "/channel/transfer/"+id, "", "Platform-TenantId: "+dev.PayerBank).Body
		})
		expectEnd(t, s, consent(t, s, id), "COMMITTED")
		for row, breaks := range map[string]bool{",125,KES": false, ",10,USD": false, ",10,KES": true} {
			report := s.Reconcile(dev.PayerBank, "Transfer ID,Amount,Currency\n"+id+row+"\n", "--rail", "mojaloop", "--dry-run")
			if (report.State == "BREAKS") != breaks {
				t.Errorf("the row %s gives %+v", row, report)
			}
		}
		for code, body := range map[string]string{
			"ServiceDenied":        conversionBody("200"), // it exceeds the month's limit
			"PayerCurrencyInvalid": strings.Replace(conversionBody("125"), "USD", "EUR", 1),
			"PayeeCurrencyInvalid": strings.Replace(conversionBody("125"), "KES", "UGX", 1), // it has no provider
		} {
			expectEnd(t, s, s.Begin(code, body), "ABORTED "+code)
		}

		s.run(t, "rail pause mojaloop --tenant greenbank --reason test --watch")
		id = consent(t, s, s.Begin("paused", conversionBody("125")))
		time.Sleep(70 * time.Second) // the rate and the quote expire
		awaitMoney(t, s, "green 989.75 (held 10.25), blue 0.00")
		s.run(t, "rail resume mojaloop --tenant greenbank --reason test --watch")
		expectEnd(t, s, id, "COMMITTED")
		awaitMoney(t, s, "green 979.50 (held 0.00), blue 0.00")
	})
}

func TestAConversionFollowsTheSwitch(t *testing.T) {
	const put, post = http.MethodPut, http.MethodPost
	for _, format := range []string{"fspiop", "iso20022"} {
		hubtest.Run(t, format, func(t *testing.T) {
			s := newConvertingScheme(t, map[string]any{"format": format, "version": "2.0", "expiry": "25s"}, nil)
			var committed int64
			for i, c := range []struct {
				fault simhub.Fault
				end   string
			}{
				{simhub.Fault{Kind: simhub.Lost, Method: put, Resource: "services"}, "COMMITTED"},
				{simhub.Fault{Kind: simhub.Lost, Method: put, Resource: "fxQuotes"}, "COMMITTED"},
				{simhub.Fault{Kind: simhub.Unavailable, Method: post, Resource: "fxTransfers"}, "COMMITTED"},
				{simhub.Fault{Kind: simhub.Lost, Method: put, Resource: "fxTransfers"}, "COMMITTED"},
				{simhub.Fault{Kind: simhub.Unavailable, Method: post, Resource: "transfers"}, "COMMITTED"},
				{simhub.Fault{Kind: simhub.Unanswered, Method: post, Resource: "transfers"}, "COMMITTED"},
				{simhub.Fault{Kind: simhub.Lost, Method: put, Resource: "transfers", To: dev.PayerBank}, "COMMITTED"},
				{simhub.Fault{Kind: simhub.Lost, Method: post, Resource: "fxTransfers"}, "ABORTED TimeOut"},
				{simhub.Fault{Kind: simhub.Lost, Method: post, Resource: "transfers"}, "ABORTED TimeOut"},
			} {
				t.Logf("%s %s is %s", c.fault.Method, c.fault.Resource, c.fault.Kind)
				s.fault(t, c.fault)
				expectEnd(t, s, consent(t, s, s.Begin(fmt.Sprint(i), conversionBody("125"))), c.end)
				if c.end == "COMMITTED" {
					committed++
				}
				expectConversions(t, s, committed)
				if s.hub.Faults().List()[i].Hit == 0 {
					t.Error("the fault hit nothing")
				}
			}
		})
	}
}

func TestAConversionWaitsOnlyForOurOwnDebitCap(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newConvertingScheme(t, nil, nil)
		s.hub.SetNetDebitCap(dev.PayerBank, money.Amount{Minor: 5_00, Currency: "USD"})
		id := consent(t, s, s.Begin("ours", conversionBody("125")))
		s.awaitMetric(t, `payhub_mojaloop_debit_cap_rejections_total{tenant="greenbank"} 1`)
		s.restart(t, syscall.SIGKILL)
		s.hub.SetNetDebitCap(dev.PayerBank, money.Amount{Minor: 100_00, Currency: "USD"})
		expectEnd(t, s, id, "COMMITTED")

		s.hub.SetNetDebitCap("fxbank", money.Amount{Minor: 125_00, Currency: "KES"})
		expectEnd(t, s, consent(t, s, s.Begin("theirs", conversionBody("125"))), "ABORTED ServiceDenied")
		time.Sleep(time.Minute) // the switch reports the conversion's expiry
		s.expectExceptions(t, 0)
		expectConversions(t, s, 1)
	})
}

// The backup has one payment that awaits its consent and one without a rate. It lacks the third.
func TestConversionsAreRecoveredAfterARestore(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		store, data, since := t.TempDir(), t.TempDir(), time.Now().Format(time.RFC3339)
		s := newConvertingScheme(t, nil, map[string]any{"times": map[string]any{"agreeTime": "20s"}}, "--backup.store", store)
		run := func(args ...string) {
			if r := dev.Run(t, nil, args...); r.Code != 0 {
				t.Fatalf("%+v", r)
			}
		}
		priced := s.Begin("priced", conversionBody("125"))
		s.awaitExchange(t, priced)
		s.fault(t, simhub.Fault{Kind: simhub.Lost, Method: http.MethodPut, Resource: "fxQuotes"})
		unpriced := s.Begin("unpriced", conversionBody("125"))
		run("backup", "create", "--backup", "7", "--management-address", s.Addresses.Management)
		ids := []string{priced, unpriced, s.Begin("lost", conversionBody("125"))}
		for _, id := range ids {
			expectEnd(t, s, consent(t, s, id), "COMMITTED")
		}
		time.Sleep(time.Second) // the operations store catches up
		s.End(syscall.SIGTERM)
		old := s.Data
		run("backup", "restore", "--from", store, "--backup", "7", "--data", data, "--old-data", old)
		s.Process = dev.Start(t, data, s.flags...)
		expectEnd(t, s, priced, "COMMITTED")
		time.Sleep(time.Minute)
		if now := s.Show(unpriced); now.CompletedTimestamp != nil {
			t.Fatalf("without its recorded cost the payment is %s", now.TransferState)
		}
		run("backup", "recover", "--store", filepath.Join(old, "operations.db"), "--since", since, "--address", s.Addresses.GRPC)
		for _, id := range ids {
			expectEnd(t, s, id, "COMMITTED")
		}
		expectConversions(t, s, 3)
	})
}

func TestNoTransferFollowsAConversionOnOtherTerms(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := newPlayed(t, "fxProviders: [{fspId: fxbank}]", "")
		seal := p.quote(uuid.NewString(), "Tomas Velde", "ilpPacket") // a payer does not read the packet
		p.settle(p.transfer(uuid.NewString(), seal, "RESERVED"), "COMMITTED")
		offer := func(cost string) (conversionID string) {
			request, _ := fspiop.DecodeFXQuotesPost(p.version, []byte(p.take("/fxQuotes")))
			terms := request.ConversionTerms
			terms.SourceAmount.Amount, terms.Expiration = cost, fspiop.FormatDateTime(time.Now().Add(5*time.Second))
			body, _ := fspiop.Encode(fspiop.FXQuotesPut{Condition: seal.Condition, ConversionTerms: terms})
			p.say(http.MethodPut, "fxbank", fspiop.FXQuotes, "/"+request.ConversionRequestID, string(body))
			return terms.ConversionID
		}
		for _, c := range []struct{ newCost, path, response, reason string }{
			{"10.01", "", "", "another cost"},
			{"9.99", "", "", "another cost"},
			{"10", "", `{"conversionState":"RESERVED","fulfilment":"` + seal.Condition + `"}`, "does not fit its condition"},
			{"10", "", `{"conversionState":"ABORTED"}`, "aborted the conversion"},
			{"10", "/error", `{"errorInformation":{"errorCode":"5100","errorDescription":"no"}}`, "5100"},
		} {
			var created struct{ TransactionID string }
			body := strings.NewReplacer(dev.Payer, dev.Payee, abroad, dev.Payer).Replace(conversionBody("125"))
			p.Ask(http.MethodPost, "/channel/transfer", body, asBlue(uuid.NewString())...).JSON(t, &created)
			path := "/channel/transfer/" + created.TransactionID
			shown := func() string { return p.Ask(http.MethodGet, path, "", asBlue("show")...).Body }
			p.take("/parties/MSISDN/" + dev.Payer)
			p.say(http.MethodPut, "pinkbank", fspiop.Parties, "/MSISDN/"+dev.Payer,
				`{"party":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"`+dev.Payer+`","fspId":"pinkbank"}}}`)
			offer("10")
			quote, _ := fspiop.DecodeQuotesPost(p.version, []byte(p.take("/quotes")))
			p.say(http.MethodPut, "pinkbank", fspiop.Quotes, "/"+quote.QuoteID, fmt.Sprintf(`{"transferAmount":{"amount":"125","currency":"KES"},
				"ilpPacket":%q,"condition":%q,"expiration":%q}`, seal.ILPPacket, seal.Condition, seal.Expiration))
			testkit.Contains(t, `"rate":"12.5"`, shown)
			time.Sleep(5 * time.Second) // the rate expires
			p.Ask(http.MethodPost, path+"/consent", `{"accept":true}`, asBlue("consent")...)
			if id := offer(c.newCost); c.response != "" {
				p.take("/fxTransfers")
				p.say(http.MethodPut, "fxbank", fspiop.FXTransfers, "/"+id+c.path, c.response)
			}
			testkit.Contains(t, c.reason, shown)
			p.shows(created.TransactionID, "ABORTED")
		}
		if body, sent := p.heard.Load("/transfers"); sent {
			t.Errorf("a transfer was sent: %s", body)
		}
	})
}
