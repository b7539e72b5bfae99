//go:build integration || slow

package payments_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// Without a scheme a party is registered when the tenant's account system knows it under the account that is named.
func TestAPartyIsRegisteredWithoutAScheme(t *testing.T) {
	hubtest.Test(t, testAPartyIsRegisteredWithoutAScheme)
}

func testAPartyIsRegisteredWithoutAScheme(t *testing.T) {
	p := dev.Start(t, "")
	engine := enginepb.NewEngineClient(p.Dial())
	for account, want := range map[string]string{p.AccountOf(dev.PayeeBank).Account: `"outcome":"done"`, "another": `"code":"ACCOUNT_NOT_FOUND"`} {
		a := p.Ask(http.MethodPost, "/channel/partyRegistration", fmt.Sprintf(`{"accountId":%q,"idType":"MSISDN","idValue":%q}`, account, dev.Payee),
			"Platform-TenantId: "+dev.PayeeBank, "X-CorrelationID: number-"+account, "Content-Type: application/json")
		if a.Status != http.StatusOK {
			t.Fatalf("%s: %d %s", account, a.Status, a.Body)
		}
		var created struct{ TransactionID string }
		a.JSON(t, &created)
		key := &enginepb.IdempotencyKey{TenantId: dev.PayeeBank, Api: "partyRegistration", Key: created.TransactionID}
		for end := time.Now().Add(60 * time.Second); ; time.Sleep(20 * time.Millisecond) {
			found, err := engine.Lookup(t.Context(), &enginepb.LookupRequest{By: &enginepb.LookupRequest_IdempotencyKey{IdempotencyKey: key}})
			if err != nil {
				t.Fatal(err)
			}
			if found.State == enginepb.InstanceState_INSTANCE_STATE_COMPLETED {
				if _, registration, _ := strings.Cut(strings.ReplaceAll(found.Variables, " ", ""), `"registration":`); !strings.Contains(registration, want) {
					t.Errorf("%s: want %s in %s", account, want, found.Variables)
				}
				break
			}
			if time.Now().After(end) {
				t.Fatalf("%s: the registration is %s", account, found.State)
			}
		}
	}
}
