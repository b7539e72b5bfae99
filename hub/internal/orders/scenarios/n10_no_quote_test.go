//go:build integration || slow

package scenarios_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// A transfer comes for which there is no quote. Its sender learns that at once, and not by its own time-out.
func TestN10_TransferWithoutQuote(t *testing.T) { hubtest.Test(t, testN10_TransferWithoutQuote) }

func testN10_TransferWithoutQuote(t *testing.T) {
	s := one(t)
	began := time.Now()
	a := s.hand(request("transfer-request", uuid.NewString()), "?wait=5s")
	var r received
	a.JSON(t, &r)
	if a.Status != http.StatusAccepted || r.Status.Outcome != contract.InboxOrphaned {
		t.Fatalf("%d %s", a.Status, a.Body)
	}
	if took := time.Since(began); took > 3*time.Second {
		t.Errorf("told after %v", took)
	}
	s.money(untouched)
	// With its quote, the same works.
	id := uuid.NewString()
	s.becomes(s.deliver(request("quote-request", id)).Instance, contract.InboxStarted)
	a = s.hand(request("transfer-request", id), "?wait=5s")
	a.JSON(t, &r)
	if r.Status.Outcome != contract.InboxCorrelated {
		t.Errorf("%+v", r.Status)
	}
	s.money(given)
}

// N10 on a real protocol: site blue gave the quote, and the transfer comes to site green. The scheme and the payer are told 3205, so
// that neither keeps money reserved until the transfer expires.
func TestN10_TransferWithoutQuoteOnMojaloop(t *testing.T) {
	hubtest.Test(t, testN10_TransferWithoutQuoteOnMojaloop)
}

func testN10_TransferWithoutQuoteOnMojaloop(t *testing.T) {
	blue, green, scheme := onSchemeWith(t, patient)
	intercept(t, scheme, dev.PayeeBank, func(w http.ResponseWriter, r *http.Request) {
		if strings.Contains(r.URL.Path, "/transfers") {
			green.fromScheme(w, r)
			return
		}
		blue.fromScheme(w, r)
	})
	id := green.Begin("one", dev.TransferBody("10.50", "USD"))
	if end, states := green.AwaitEnd(id); end.TransferState != "ABORTED" || !strings.Contains(end.ErrorInformation.ErrorDescription, fspiop.CodeQuoteNotFound) {
		t.Errorf("went %v and ended with %+v", states, end.ErrorInformation)
	}
	if got, _ := scheme.Transfer(id); got.State != fspiop.StateAborted || got.TimedOut || got.Error.ErrorCode != fspiop.CodeQuoteNotFound {
		t.Errorf("the scheme has %+v, with %+v", got, got.Error)
	}
	blue.money(untouched)
	green.money(untouched)
}
