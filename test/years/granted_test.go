//go:build slow

package years

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func TestATenantStartsItsGrantedProcessOnceForAKey(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		const model = "testdata/bonus/bonus.bpmn"
		s := newSite(t, "")
		must(t, os.WriteFile(s.path("node-0/payhub.yaml"), s.withTenantSettings(`grants: [{process: bonus, version: v1, payer: ada, `+
			`payees: [{type: ACCOUNT_ID, id: staff, institution: greenbank}], limit: {period: day, amount: "500.00", currency: USD}}]`), 0o600))
		s.start()
		s.runApproved(admin, "deploy "+model)
		s.openCustomers()
		s.act("account open staff --tenant greenbank --holder Staff --currency USD --alias ACCOUNT_ID:staff")

		const start = `instance create bonus --vars {"amount":25} --idempotency-key `
		if first, repeat := s.run(client, start+"january"), s.run(client, start+"january"); first != repeat {
			t.Errorf("a key has started %q, and then %q", first, repeat)
		}
		s.run(client, start+"february")
		s.expectRefusal("for another request", client, `instance create bonus --vars {"amount":26} --idempotency-key january`)
		s.expectRefusal("no grant", "tenants/bluebank.env", start+"march")
		s.expectRefusal("no grant", client, "instance create payment-payout --idempotency-key march")
		s.expectRefusal("403", operator, start+"march --tenant greenbank")
		time.Sleep(10 * time.Second)
		s.expectBalance("staff", "50.00")

		text, err := os.ReadFile(model)
		must(t, err)
		must(t, os.WriteFile(s.path("bonus.bpmn"), []byte(strings.Replace(string(text), `"v1"`, `"v2"`, 1)), 0o600))
		s.runApproved(admin, "deploy "+s.path("bonus.bpmn"))
		time.Sleep(2 * time.Second)
		const warning = "LOSES THE GRANT"
		_, held := s.try(admin, "flow rollback bonus")
		if held == nil || !strings.Contains(held.Error(), warning) {
			t.Fatalf("a rollback must warn, and wait for its approval: %v", held)
		}
		if shown := s.run(approver, "action show", uuid.FindString(held.Error())); !strings.Contains(shown, warning) {
			t.Errorf("the approver is not warned:\n%s", shown)
		}
	})
}
