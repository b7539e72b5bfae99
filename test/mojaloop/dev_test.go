//go:build integration || slow

package mojaloop

import (
	"net/http"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// One command gives a scheme: its tenants pay each other and a simulated DFSP over FSPIOP, and what was to go wrong does.
func TestDevRunsASchemeOfItsOwn(t *testing.T) { hubtest.Test(t, testDevRunsASchemeOfItsOwn) }

func testDevRunsASchemeOfItsOwn(t *testing.T) {
	p := dev.Start(t, "", "--hub.tenants",
		"[{id: greenbank, scheme: mojaloop}, {id: bluebank, scheme: mojaloop, mojaloop: {fspId: blue}}]",
		"--mojaloop-seed", "7", "--mojaloop-faults", "[{kind: double, method: POST, resource: transfers, count: 1}]")
	body := dev.TransferBody("10.50", "USD")
	for fsp, payee := range map[string]string{"blue": dev.Payee, "payeepeer": "27820000002"} {
		id := p.Begin(fsp, strings.Replace(body, dev.Payee, payee, 1))
		if end, states := p.AwaitEnd(id); end.TransferState != "COMMITTED" {
			t.Fatalf("to %s: went %v and ended %+v", fsp, states, end.ErrorInformation)
		}
		var atScheme simhub.Transfer
		if p.Ask(http.MethodGet, "/sim/mojaloop/transfers/"+id, "").JSON(t, &atScheme); atScheme.State != "COMMITTED" || atScheme.Payee != fsp {
			t.Errorf("to %s: the scheme has %+v", fsp, atScheme)
		}
	}
	if got, want := p.Money(), "green 979.00 (held 0.00), blue 10.50"; got != want {
		t.Errorf("%s, want %s", got, want)
	}
	p.CheckBooks()
	for path, want := range map[string]string{"/sim/mojaloop": `"seed":7`, "/sim/mojaloop/faults": `"hit":1`} {
		if got := p.Ask(http.MethodGet, path, "").Body; !strings.Contains(got, want) {
			t.Errorf("%s has no %s: %s", path, want, got)
		}
	}
}
