//go:build integration || slow

package payments_test

import (
	"net/http"
	"testing"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// Whoever asks how the connectors are gets what each thing that they call answered to a real read.
func TestTheHealthOfConnectorsIsWhatTheyCall(t *testing.T) {
	hubtest.Test(t, testTheHealthOfConnectorsIsWhatTheyCall)
}

func testTheHealthOfConnectorsIsWhatTheyCall(t *testing.T) {
	p := dev.Start(t, "")
	var health struct {
		Status string
		Checks []struct{ Name, Status, Error string }
	}
	a := p.Manage("/health/connectors")
	a.JSON(t, &health)
	if a.Status != http.StatusOK || health.Status != "UP" {
		t.Errorf("%d %s", a.Status, a.Body)
	}
	seen := map[string]int{}
	for _, c := range health.Checks {
		seen[c.Name]++
	}
	for _, bank := range []string{dev.PayerBank, dev.PayeeBank} {
		for _, what := range []string{"account system of ", "mobile money provider of ", "M-PESA of "} {
			if seen[what+bank] != 1 {
				t.Errorf("%s%s is read %d times in %s", what, bank, seen[what+bank], a.Body)
			}
		}
	}
}
