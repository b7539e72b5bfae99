package ams_test

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"

	"golang.org/x/oauth2/clientcredentials"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/blnk"
	"github.com/payhub/payhub/adapters/ams/fineract"
	"github.com/payhub/payhub/adapters/ams/guard"
	amshttp "github.com/payhub/payhub/adapters/ams/http"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment/admitted"
)

func refuse(context.Context, string, string) (net.Conn, error) {
	return nil, errors.New("connection refused")
}

func TestWhatCannotHaveReachedASystemIsNotSent(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/token" {
			t.Errorf("%s was requested without a token", r.URL)
		}
		w.WriteHeader(http.StatusServiceUnavailable)
	}))
	defer server.Close()
	url, up, down := server.URL, server.Client(), &http.Client{Transport: &http.Transport{DialContext: refuse}}
	oauth := &clientcredentials.Config{TokenURL: url + "/token", ClientID: "hub"}
	must := func(system ams.System, err error) ams.System {
		if err != nil {
			t.Fatal(err)
		}
		return system
	}
	notes := guard.NewMemory
	for name, system := range map[string]ams.System{
		"fineract is down":      must(fineract.New(fineract.Options{URL: url, Tenant: "t", User: "hub", HTTP: down, Notes: notes()})),
		"fineract has no token": must(fineract.New(fineract.Options{URL: url, Tenant: "t", OAuth: oauth, HTTP: up, Notes: notes()})),
		"http is down":          must(amshttp.New(amshttp.Options{URL: url, HTTP: down, Notes: notes()})),
		"http has no token":     must(amshttp.New(amshttp.Options{URL: url, OAuth: oauth, HTTP: up, Notes: notes()})),
		"blnk is down":          must(blnk.New(blnk.Options{URL: url, HTTP: down, Notes: notes()})),
	} {
		// The routes are those of Fineract's two APIs after a successful lookup. The other adapters ignore them.
		for _, route := range []string{`{"account":"alice","id":1}`, `{"account":"alice","id":1,"type":1}`} {
			for kind, outcome := range sendEach(t, system, route) {
				if outcome.Kind() != ams.KindNotSent {
					t.Errorf("%s, %s on the route %s: %s", name, kind, route, outcome)
				}
			}
		}
	}
}

// sendEach sends one operation of each kind, as a payment with legs does.
func sendEach(t *testing.T, system ams.System, route string) map[string]ams.Outcome[ams.Receipt] {
	amount := money.Amount{Minor: 100, Currency: "USD"}
	as := func(kind, target ams.Operation) context.Context {
		return admitted.With(admitted.WithCall(t.Context(), &admitted.Call{}), admitted.Operation{
			Kind: kind, Reference: "r", TargetKind: target, Target: ams.Reference(target), Account: "alice", Amount: amount, Routes: []string{route},
		})
	}
	return map[string]ams.Outcome[ams.Receipt]{
		"hold":    system.Hold(as(ams.OperationHold, ""), ams.HoldRequest{Reference: "r", Account: "alice", Amount: amount}),
		"credit":  system.Credit(as(ams.OperationCredit, ""), ams.CreditRequest{Reference: "r", Account: "alice", Amount: amount}),
		"book":    system.Book(as(ams.OperationBook, ams.OperationHold), ams.BookRequest{Reference: "r", Hold: "hold", Amount: amount}),
		"release": system.Release(as(ams.OperationRelease, ams.OperationHold), ams.ReleaseRequest{Reference: "r", Hold: "hold"}),
		"reverse": system.Reverse(as(ams.OperationReverse, ams.OperationCredit), ams.ReverseRequest{Reference: "r", Original: "credit"}),
	}
}
