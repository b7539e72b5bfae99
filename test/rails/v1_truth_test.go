//go:build integration || slow

package rails

import (
	"net/http"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/payment/public"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func TestV1ShowsTheTypedNameBesideTheHolders(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		green, _ := v1Clients(startDev(t))
		order := v1Order(greenParty, `{"type":"MSISDN","id":"`+wallet+`","institution":"simrail","name":"Ann Lee"}`, "5", "")
		green.payment(createPayment, order, isCommitted, `"name":"Ann Lee","holder":"Sam Simulated"`)

		var batch struct{ ID string }
		green.call("POST /batches", `{"payments":[`+order+`]}`, "Batch", &batch)
		time.Sleep(5 * time.Second)
		for range 3 { // There are more downloads than slots, so each must give its slot back.
			result := green.Ask(http.MethodGet, "/v1/batches/"+batch.ID+"/result.csv", "", asGreenbank)
			if !strings.HasSuffix(result.Body, ",Ann Lee,Sam Simulated\n") {
				t.Errorf("the result is %d %s", result.Status, result.Body)
			}
		}
	})
}

func TestV1ShowsAProvidersChargeAsNoFeeOfThePayer(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		green, _ := v1Clients(start(t, setup{}))
		green.adapter.respond(`{"state":"done","providerReference":"R-1","charge":{"amount":"0.30","currency":"USD"}}`, none)
		for _, parties := range [][2]string{{walletParty, greenParty}, {greenParty, walletParty}} {
			p := green.payment(createPayment, v1Order(parties[0], parties[1], "10", ""), isCommitted, `"role":"charge","amount":"0.30"`)
			if slices.ContainsFunc(p.Fees, func(fee public.Fee) bool { return fee.Bearer == "PAYER" }) {
				t.Errorf("the %s has the fees %v", p.Kind, p.Fees)
			}
		}
	})
}

// lastEvents reads the whole feed in the smallest pages, and keeps the newest version of each payment.
func (c v1Client) lastEvents() map[string]public.Payment {
	table, seen := map[string]public.Payment{}, map[string]bool{}
	for query, more := "", true; more; {
		var page struct {
			Items []struct {
				ID   string
				Data public.Payment
			}
			Next    string
			HasMore bool
		}
		c.call("GET /events?limit=1"+query, "", "EventList", &page)
		for _, e := range page.Items {
			if seen[e.ID] {
				c.t.Errorf("the event %s comes twice", e.ID)
			}
			seen[e.ID] = true
			if e.Data.Version > table[e.Data.ID].Version {
				table[e.Data.ID] = e.Data
			}
		}
		query, more = "&after="+page.Next, page.HasMore
	}
	return table
}

func TestV1TheLastEventOfEachPaymentEqualsTheAPI(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		green, blue := v1Clients(startDev(t))
		requested := blue.payment(createPayment, v1Order(greenParty, blueParty, "25", ""), isReceived)
		path := "POST /payments/" + requested.ID
		time.Sleep(time.Minute)
		if paid := green.payment(path+"/confirm", "", isCommitted); !paid.CreatedAt.Equal(requested.CreatedAt) {
			t.Errorf("the request was created at %s, and once it is paid at %s", requested.CreatedAt, paid.CreatedAt)
		}
		for _, step := range []struct{ amount, refunded string }{{"5", "5.00"}, {"20", "25.00"}} {
			blue.payment(path+"/refunds", `{"amount":"`+step.amount+`"}`, isCommitted)
			time.Sleep(5 * time.Second)
			for _, caller := range []v1Client{green, blue} {
				table := caller.lastEvents()
				if got := table[requested.ID].Refunded.Value; got != step.refunded {
					t.Errorf("the last event of %s has refunded %q, want %s", caller.tenant, got, step.refunded)
				}
				for id, last := range table {
					current := caller.payment("GET /payments/"+id, "")
					if current.Version = last.Version; !reflect.DeepEqual(last, current) {
						t.Errorf("%s has the event %+v\nand reads %+v", caller.tenant, last, current)
					}
				}
			}
		}
	})
}
