//go:build integration || slow

package mojaloop

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// A number that moves to another institution: the scheme is told by the new one, and the next payment goes there. An identifier that leads
// to another account is not registered. What is taken back leads nowhere, and only its holder takes it back.
func TestARegisteredPartyIsPaid(t *testing.T) { hubtest.Test(t, testARegisteredPartyIsPaid) }

func testARegisteredPartyIsPaid(t *testing.T) {
	s := newScheme(t, nil, nil)
	s.hub.RegisterParty("MSISDN", dev.Payee, "", dev.PayerBank)
	account := s.AccountOf(dev.PayeeBank).Account
	party := fmt.Sprintf(`"idType":"MSISDN","idValue":%q`, dev.Payee)
	for _, step := range []struct{ path, body, want string }{
		{"", `{"accountId":"another",` + party + `}`, `"registrationState":"REJECTED"`},
		{"/removal", `{` + party + `}`, "anotherinstitutionholdstheparty"},
		{"/holder", `{` + party + `}`, `"fspId":"` + dev.PayerBank + `"`},
		{"", fmt.Sprintf(`{"accountId":%q,%s}`, account, party), `"registrationState":"DONE"`},
		{"/holder", `{` + party + `}`, `"fspId":"` + dev.PayeeBank + `"`},
		{"pay", "", ""},
		{"/removal", `{` + party + `}`, `"registrationState":"DONE"`},
		{"/removal", `{` + party + `}`, `"registrationState":"DONE"`},
		{"/holder", `{` + party + `}`, `"errorCode":"PayeeNotFound"`},
		{"/bulk", fmt.Sprintf(`{"parties":[{"accountId":%q,%s},{"accountId":%q,"idType":"ALIAS","idValue":"bakery"}]}`, account, party, account), `"registrationState":"REJECTED"`},
		{"/holder", `{` + party + `}`, `"fspId":"` + dev.PayeeBank + `"`},
	} {
		if step.path == "pay" {
			s.AwaitEnd(s.Begin("after-the-move", dev.TransferBody("10.50", "USD")))
			awaitMoney(t, s, paid)
			s.CheckBooks()
			continue
		}
		if got := s.register(t, step.path, step.body); !strings.Contains(got, step.want) {
			t.Errorf("%s %s came to %s, want %s", step.path, step.body, got, step.want)
		}
	}
}

// register sends a request about parties' registrations as the payee's institution, and waits for what becomes of it.
func (s *scheme) register(t *testing.T, path, body string) string {
	t.Helper()
	s.registrations++
	a := s.Ask(http.MethodPost, "/channel/partyRegistration"+path, body,
		"Platform-TenantId: "+dev.PayeeBank, fmt.Sprintf("X-CorrelationID: party-%d", s.registrations), "Content-Type: application/json")
	if a.Status != http.StatusOK {
		t.Fatalf("%s %s is refused: %d %s", path, body, a.Status, a.Body)
	}
	var created struct{ TransactionID string }
	a.JSON(t, &created)
	for range 20 {
		a = s.Ask(http.MethodGet, "/channel/partyRegistration/"+created.TransactionID, "", "Platform-TenantId: "+dev.PayeeBank, "Prefer: wait=8")
		if a.Status != http.StatusOK {
			t.Fatalf("%d %s", a.Status, a.Body)
		}
		var now struct{ RegistrationState string }
		if a.JSON(t, &now); now.RegistrationState != "RECEIVED" {
			break
		}
	}
	return strings.ReplaceAll(string(a.Body), " ", "")
}
