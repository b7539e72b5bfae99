//go:build integration || slow

package payments_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestAFineractAccountThatIsFrozenDuringAReviewStopsThePayment(t *testing.T) {
	cases := []struct{ name, settings, bank, party string }{
		{"the payer", "", dev.PayerBank, dev.Payer},
		{"the payer with payment types", paymentTypes, dev.PayerBank, dev.Payer},
		{"the payee", "", dev.PayeeBank, dev.Payee},
		{"the payee with payment types", paymentTypes, dev.PayeeBank, dev.Payee},
	}
	for _, c := range cases {
		hubtest.Run(t, c.name, func(t *testing.T) {
			h := startFineractHub(t, c.settings, "hooks: {payer: {screening: {process: review}}}")
			h.deployWorkerHook("review")
			id := h.Begin("reviewed", dev.TransferBody("800.00", "USD"), "X-PayeeDFSP-ID: "+dev.PayeeBank)
			review := h.nextJob("review")
			time.Sleep(5 * time.Second)
			if err := h.core.SetStanding(c.bank, c.bank+c.party, ams.StandingFrozen); err != nil {
				t.Fatal(err)
			}
			h.complete(review, `{"allowed":true}`)
			h.expectEnd(id, "ABORTED InactiveAccountStatus")

			h.mu.Lock()
			defer h.mu.Unlock()
			if slices.ContainsFunc(h.requests, func(r string) bool { return strings.HasPrefix(r, http.MethodPost) }) {
				t.Errorf("a posting was sent: %q", h.requests)
			}
		})
	}
}

func TestABookingThatFineractRejectsIsInDoubtUntilItSucceeds(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startFineractHub(t, "", "flows: {payment-transfer: own}")
		setPayer := func(standing ams.Standing) {
			if err := h.core.SetStanding(dev.PayerBank, dev.PayerBank+dev.Payer, standing); err != nil {
				t.Fatal(err)
			}
		}
		h.deployModels(process("own", onRejection, step("reserve", ""), step("deliver", ""), tenSeconds, step("book", "")))
		id := h.Begin("blocked", dev.TransferBody("800.00", "USD"), "X-PayeeDFSP-ID: "+dev.PayeeBank)
		time.Sleep(5 * time.Second)
		setPayer(ams.StandingFrozen)
		time.Sleep(10 * time.Second)
		if got := h.Show(id); got.Code() != "IN_DOUBT" {
			t.Errorf("the payment is %s (%+v)", got.TransferState, got.ErrorInformation)
		}
		setPayer(ams.StandingOpen)
		time.Sleep(time.Minute)
		h.expectEnd(id, "COMMITTED")
	})
}
