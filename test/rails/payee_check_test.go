//go:build integration || slow

package rails

import (
	"crypto/sha1"
	"crypto/sha256"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// directory is an adapter that only looks parties up. The last digits of a number decide its response.
type directory struct {
	mu      sync.Mutex
	isDown  bool
	lookups map[string]int
}

func (d *directory) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	d.mu.Lock()
	defer d.mu.Unlock()
	id := r.FormValue("id")
	switch {
	case r.URL.Path == "/capabilities":
		fmt.Fprint(w, `{"operations":["payout"],"partyLookup":true}`)
		return
	case d.isDown, strings.HasSuffix(id, "133"):
		w.WriteHeader(http.StatusInternalServerError)
	case strings.HasSuffix(id, "111"):
		fmt.Fprint(w, `{"state":"done","name":"Sam Stranger"}`)
	case strings.HasSuffix(id, "122"):
		fmt.Fprint(w, `{"state":"rejected","code":"PARTY_NOT_FOUND"}`)
	default:
		fmt.Fprint(w, `{"state":"done","name":"NUNEZ JOSE"}`)
	}
	d.lookups[id]++
}

func startDirectory(t *testing.T, limits string) (*directory, *hub) {
	d := &directory{lookups: map[string]int{}}
	return d, startKenya(t, 0, fmt.Sprintf("{id: mpesa, kind: http, url: %q%s}", hubtest.NewServer(t, d).URL, limits), "")
}

func namedStaff(rows int) string {
	var text strings.Builder
	text.WriteString("Name,Phone,Net Pay\n")
	for i := range rows {
		fmt.Fprintf(&text, "José Núñez,2547221%05d,10\n", i)
	}
	return text.String()
}

func TestEveryPayeeIsLookedUpOnce(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		rows := 150
		if testkit.InSlowTier() {
			rows = 10_000
		}
		const perSecond = 20
		d, h := startDirectory(t, fmt.Sprintf(", limits: {perSecond: %d}", perSecond))
		began, each := time.Now(), max(rows/1000, 1) // of the numbers with each ending
		id := h.uploadSheet(namedStaff(rows), ownColumns...)
		expectText(t, h.run("batch", "preview", id), "more are being looked up", "--mark payeePending")
		_, out, progress := h.Command("batch", "preview", id, "--mark", "warning", "--wait")
		expectText(t, progress, fmt.Sprintf("of %d payees are looked up", rows))
		expectText(t, out, fmt.Sprintf("payees: %d match, %d do not, %d could not be checked", rows-3*each, 2*each, each),
			"Sam Stranger", "PARTY_NOT_FOUND", "the payee could not be looked up", fmt.Sprintf("HELD, %d rows", rows))
		if took := time.Since(began); strings.Contains(out, "NUNEZ") || took < time.Duration(rows/perSecond-1)*time.Second {
			t.Errorf("after %s, the warnings are\n%s", took, out)
		}
		expectText(t, h.run("batch", "preview", id, "--page", "2"), "NUNEZ JOSE")
		d.mu.Lock()
		defer d.mu.Unlock()
		for number, count := range d.lookups {
			if count != 1 && !strings.HasSuffix(number, "133") {
				t.Errorf("%s was looked up %d times", number, count)
			}
		}
	})
}

func TestTheLookupOfPayeesOutlastsAnOutageAndEndsWithItsBatch(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		d, h := startDirectory(t, "")
		setDown := func(isDown bool) {
			d.mu.Lock()
			defer d.mu.Unlock()
			d.isDown = isDown
		}
		setDown(true)
		kept := h.uploadSheet(namedStaff(100), ownColumns...)
		discarded := h.uploadSheet("Name,Phone,Net Pay\nAda,254733000000,10\n", ownColumns...)
		expectText(t, h.run("batch", "preview", kept), "100 more are being looked up")
		h.Ask(http.MethodPost, "/api/v1/batches/"+discarded+"/reject", "{}", asJSON)
		setDown(false)
		d.mu.Lock()
		before := d.lookups["254733000000"]
		d.mu.Unlock()
		expectText(t, h.run("batch", "preview", kept, "--wait"), "payees: 100 match, 0 do not, 0 could not be checked")
		time.Sleep(time.Minute)
		d.mu.Lock()
		defer d.mu.Unlock()
		if after := d.lookups["254733000000"]; after != before {
			t.Errorf("the payee of a discarded draft was looked up %d more times", after-before)
		}
	})
}

const (
	sepaTenants = `[{id: greenbank, rails: [{id: acme, kind: iso20022, portal: true, characterSet: sepa, calendar: {weekend: []}, %s
		account: {name: Green, iban: ` + bankAccount + `, currency: USD, address: {town: Utrecht, country: NL}}}]}, bluebank]`
	addressSheet = "payee_name,payee_identifier,amount,Payee Town,payee_post_code,payee_country\n" +
		"Γιώργος Παπαδόπουλος,NL30MOCK0000000005,1.00,,,\nUrs,CH9300762011623852957,2.00,Zürich,08001,ch\n" +
		"Joe,GB82WEST12345698765432,3.00,,,\nShort,NL08MOCK000000005,4.00,,,\n"
)

func TestABankGetsWhatThePreviewHasShown(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		var w isoWay
		w.v1Client, _ = v1Clients(startDev(t, "--hub.tenants", fmt.Sprintf(sepaTenants, "")))
		flags := []string{"--payer", "MSISDN:27710101999", "--currency", "USD", "--rail", "acme", "--payee-type", "IBAN"}
		w.expectFailure("line 3, Payee Town is missing", w.uploadArgs(strings.Replace(addressSheet, "Zürich", "", 1), flags...)...)
		id := w.uploadSheet(addressSheet, flags...)
		expectText(t, w.run("batch", "preview", id), `the name is sent as "Giorgos Papadopoulos"`, `the address is sent as "08001 Zurich CH"`,
			"without the address that the bank needs: 1", "an IBAN of NL has 18 characters, and this one has 17", "4 could not be checked")
		w.approveAction(w.requestPayment(id), "DONE")

		submission := w.awaitSubmission("SEALED")
		file := w.sentFile(submission)
		expectText(t, string(file), "<NbOfTxs>4<", "Giorgos Papadopoulos", "<PstCd>08001<", "<TwnNm>Utrecht<")
		expectText(t, w.run(onAcme("show", submission)...), fmt.Sprintf("%x", sha256.Sum256(file)), fmt.Sprintf("%x", sha1.Sum(file)))
		w.End(syscall.SIGTERM)
		changed := fmt.Sprintf(sepaTenants, "file: {batchBooking: true, creationTime: local},")
		w.Process = dev.StartCommand(t, w.Data, "dev", "--data", w.Data, "--hub.tenants", changed)
		if again := w.sentFile(submission); string(again) != string(file) {
			t.Errorf("new settings have changed the file to\n%s", again)
		}
	})
}

func TestAnAddressReachesTheFileFromTheAPI(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		var w isoWay
		w.v1Client, _ = v1Clients(startDev(t, "--hub.tenants", fmt.Sprintf(sepaTenants, "")))
		const order = `{"from":{"type":"MSISDN","id":"27710101999"},"amount":"1.00","currency":"USD",` +
			`"to":{"type":"IBAN","id":"CH9300762011623852957","institution":"acme","name":"Urs","address":{"town":"%s","country":"%s"}}}`
		w.withKey("a").problem("POST /payments", fmt.Sprintf(order, "Bern", "UK"), "to.address")
		w.withKey("b").payment("POST /payments", fmt.Sprintf(order, "Bern", "CH"), `"town":"Bern"`)
		expectText(t, string(w.sentFile(w.awaitSubmission("SEALED"))), "<TwnNm>Bern<")

		batch := func(country string) string { return `{"payments":[` + fmt.Sprintf(order, "Basel", country) + `]}` }
		w.withKey("c").problem("POST /batches", batch("UK"), "payments.0.to.address.country")
		w.withKey("d").call("POST /batches", batch("CH"), "Batch", &struct{}{})
		expectText(t, string(w.sentFile(w.awaitSubmission("SEALED"))), "<TwnNm>Basel<")

		const transfer = `{"from":{"type":"MSISDN","id":"27710101999","address":{"town":"Durban","country":"ZA"}},` +
			`"to":{"type":"MSISDN","id":"27713803912","institution":"bluebank"},"amount":"1.00","currency":"USD"}`
		paid := w.payment("POST /payments", transfer, "Durban")
		w.tenant = "bluebank"
		if seen := w.payment("GET /payments/"+paid.ID, ""); seen.From.Address.Town != "" {
			t.Error("the payee's tenant sees the payer's address")
		}
		if refund := w.withKey("e").payment("POST /payments/"+paid.ID+"/refunds", "{}"); refund.To.Address.Town != "" {
			t.Error("the payee's tenant sees the payer's address in its refund")
		}
	})
}
