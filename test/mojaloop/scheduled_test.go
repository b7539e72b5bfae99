//go:build integration || slow

package mojaloop

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestAScheduledPaymentDoesNotPayTheNextHolderOfANumber(t *testing.T) {
	for name, delay := range map[string]string{"a fast lookup": "10ms", "a slow lookup": "2s"} {
		hubtest.Run(t, name, func(t *testing.T) {
			s := newScheme(t, nil, nil)
			giveNumber := func(fsp, holder string) {
				account := simhub.PeerAccount{PartyIDType: "MSISDN", PartyIdentifier: outsider, Name: holder, Balance: money.Amount{Currency: "USD"}}
				if _, err := s.hub.AddPeer(simhub.PeerOptions{FSPID: fsp, Think: delay, Accounts: []simhub.PeerAccount{account}}); err != nil {
					t.Fatal(err)
				}
			}
			order := fmt.Sprintf(`{"from":{"type":"MSISDN","id":%q},"to":{"type":"MSISDN","id":%q},"amount":"10","currency":"USD","executeAt":%q}`,
				dev.Payer, outsider, time.Now().Add(30*time.Second).UTC().Format(time.RFC3339))
			const asPayer = "Platform-TenantId: " + dev.PayerBank
			schedule := func(key string) string {
				var created struct{ ID string }
				s.Ask(http.MethodPost, "/v1/payments", order, asPayer, "Content-Type: application/json", "Idempotency-Key: "+key).JSON(t, &created)
				time.Sleep(10 * time.Second)
				return created.ID
			}
			giveNumber("pinkbank", "Ada Obi")
			before := schedule("before")
			giveNumber("fxbank", "Eve Stranger")
			after := schedule("after")
			time.Sleep(30 * time.Second)
			for id, want := range map[string]string{before: "PARTY_CHANGED", after: `"state":"COMMITTED"`} {
				if got := s.Ask(http.MethodGet, "/v1/payments/"+id, "", asPayer).Body; !strings.Contains(got, want) {
					t.Errorf("want %s: %s", want, got)
				}
			}
			awaitMoney(t, s, "green 990.00 (held 0.00), blue 0.00")
		})
	}
}
