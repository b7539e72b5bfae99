//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestAnAccountWithoutItsInstitutionIsNotPaid(t *testing.T) {
	for name, s := range map[string]setup{"a default payee": {}, "a route": {tenant: ", routes: [{currency: USD, rails: [acme]}]"}} {
		withHub(t, name, s, func(h *hub) {
			h.run(strings.Fields("account open 1001 --tenant bluebank --holder Stranger --currency USD --alias ACCOUNT_ID:1001 --reason test")...)
			const field = `","partyIdentifier":"`
			body := strings.Replace(dev.TransferBody("10", "USD"), "MSISDN"+field+dev.Payee, "ACCOUNT_ID"+field+"1001", 1)
			expectResponse(h.t, "a payment", h.Post("p", body), http.StatusBadRequest, "another customer at each institution")
			expectResponse(h.t, "a batch", h.uploadPayroll("wages", ",,"), http.StatusBadRequest, "another customer at each institution")
		})
	}
}

func TestAListedPhoneNumberIsNotPaidInAnotherSpelling(t *testing.T) {
	const screened, national = ", hooks: {payer: {screening: {decision: screen}}}", "0708374149"
	for name, country := range map[string]string{"with a country": ", country: KE", "without a country": ""} {
		withHub(t, name, setup{tenant: screened + country}, func(h *hub) {
			deploy(h, screening(h.t, "allowed", `payment.payee.partyIdentifier = "`+wallet+`"`))
			spellings := []string{"+" + wallet, "00" + wallet, "+00" + wallet}
			if country != "" {
				spellings = append(spellings, national, national[1:])
			} else {
				expectResponse(h.t, national, h.Post("national", payoutBody("acme", national, "1")), http.StatusBadRequest, "country code")
			}
			for _, written := range spellings {
				if got := outcome(h, h.Begin(h.nextID(), payoutBody("acme", written, "1"))); got != "ABORTED SCREENING_REJECTED" {
					h.t.Errorf("%s: %s", written, got)
				}
			}
			h.expectSends(0)
		})
	}
}

func TestADepositThatNamesAFeeAccountGoesToSuspense(t *testing.T) {
	withHub(t, "a paybill", setup{tenant: ", fees: {accounts: {USD: green-fees}}"}, func(h *hub) {
		for _, account := range []string{"green-fees", "green-suspense"} {
			body := incomingBody(account, fmt.Sprintf(`"account":%q`, account), "5")
			validation := h.Ask(http.MethodPost, "/rails/validations/greenbank/acme", body, asJSON, "Authorization: Bearer "+incomingKey)
			expectResponse(h.t, "the validation of "+account, validation, http.StatusOK, `"valid":false`)
			h.await(h.accepted(h.report(account, fmt.Sprintf(`"account":%q`, account), "5")), "COMMITTED")
		}
		h.expectBooks("green-1 1000.00, green-suspense 10.00")
	})
}

func TestAScheduledPayoutDoesNotPayTheNextHolderOfANumber(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		var holder atomic.Value
		holder.Store("Ada Obi")
		named := &adapter{onSend: done, onQuery: none, capabilities: `{"operations":["payout"],"partyLookup":true}`}
		mux := http.NewServeMux()
		mux.Handle("/", named)
		mux.HandleFunc("/parties", func(w http.ResponseWriter, _ *http.Request) {
			fmt.Fprintf(w, `{"state":"done","name":%q}`, holder.Load())
		})
		h := start(t, setup{rail: fmt.Sprintf("}, {id: named, kind: http, url: %q", hubtest.NewServer(t, mux).URL)})
		green, _ := v1Clients(h)
		order := v1Order(greenParty, `{"type":"MSISDN","id":"`+wallet+`","institution":"named"}`, "1", inSeconds("executeAt", 10))
		before := green.payment(createPayment, order, isReceived)
		time.Sleep(2 * time.Second)
		holder.Store("Eve Stranger")
		after := green.payment(createPayment, order, isReceived)
		time.Sleep(15 * time.Second)
		green.payment("GET /payments/"+before.ID, "", "PARTY_CHANGED")
		green.payment("GET /payments/"+after.ID, "", isCommitted)
	})
}

func TestAnOrderThatWaitsDoesNotPayTheNextHolderOfANumber(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		var holder atomic.Value
		holder.Store("Ada Obi")
		mux := http.NewServeMux()
		mux.Handle("/", &adapter{onSend: done, onQuery: none, capabilities: `{"operations":["payout"],"partyLookup":true}`})
		mux.HandleFunc("/parties", func(w http.ResponseWriter, _ *http.Request) {
			fmt.Fprintf(w, `{"state":"done","name":%q}`, holder.Load())
		})
		named := fmt.Sprintf("}, {id: named, kind: http, url: %q", hubtest.NewServer(t, mux).URL)
		h := start(t, setup{rail: named, tenant: fmt.Sprintf(agreementGrants, 9)})
		deploy(h, flowOf(t, "rent", pause("PT20S"), payRent("1")))
		// A number with a plus sign leads to the account without one, until an account has it exactly.
		const moved, kept = `{"type":"MSISDN","id":"+27713803912","institution":"bluebank"}`, blueParty
		const onRail = `{"type":"MSISDN","id":"` + wallet + `","institution":"named"}`
		var rows []string
		for i, payee := range []string{moved, onRail, kept} {
			openRent(h, fmt.Sprint("rent-", i), payee, http.StatusCreated)
			rows = append(rows, v1Order(greenParty, payee, fmt.Sprint(i+1), ""))
		}
		var batch struct{ ID string }
		body := `{"payments":[` + strings.Join(rows, ",") + "]" + inSeconds("executeAt", 20) + "}"
		h.Ask(http.MethodPost, "/v1/batches", body, asJSON, asGreenbank, "Idempotency-Key: wages").JSON(t, &batch)
		time.Sleep(5 * time.Second)
		holder.Store("Eve Stranger")
		h.run(strings.Fields("account open eve --tenant bluebank --holder Eve --currency USD --alias MSISDN:+27713803912 --reason test")...)
		openRent(h, "rent-1", onRail, http.StatusCreated) // A repeat keeps its agreement and its holder.
		time.Sleep(30 * time.Second)

		retry := h.Ask(http.MethodPost, "/v1/batches/"+batch.ID+"/retry", "{}", asJSON, asGreenbank, "Idempotency-Key: again")
		if retry.Status/100 != 2 {
			t.Fatalf("the retry gets %d %s", retry.Status, retry.Body)
		}
		time.Sleep(10 * time.Second)
		if list := h.Ask(http.MethodGet, "/v1/payments", "", asGreenbank).Body; strings.Count(list, `"code":"PARTY_CHANGED"`) != 6 {
			t.Errorf("want PARTY_CHANGED for two agreements, two rows and their retries: %s", list)
		}
		h.expectBooks("green-1 987.00")
	})
}
