//go:build slow

package production

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/payhub/payhub/internal/payment/public"
	"github.com/payhub/payhub/test/payments/dev"
)

// callV1 repeats a request of greenbank until its response has a text, and returns the payment in it. An empty body makes it a GET.
func (s *site) callV1(path, body, want string) (p public.Payment) {
	s.t.Helper()
	request := `curl -sS --cacert "$PAYHUB_CA" -H "Authorization: Bearer $PAYHUB_TOKEN" "https://$PAYHUB_HTTP_ADDRESS/v1` + path + `"`
	if body != "" {
		request += fmt.Sprintf(` -H 'Content-Type: application/json' -H 'Idempotency-Key: %s' -d '%s'`, filepath.Base(path), body)
	}
	must(s.t, json.Unmarshal([]byte(s.until("tenants/greenbank", request, want)), &p))
	return p
}

// issueKey returns a key of greenbank that an approver has agreed to.
func (s *site) issueKey(client string) string {
	s.t.Helper()
	printed := s.sh("users/operator", "payhub apikey create "+client+" --tenant greenbank --reason test 2>&1")
	action := uuid.FindString(printed)
	s.until("users/approver", "payhub action approve "+action+" --reason test || true; payhub action show "+action, ": DONE")
	return regexp.MustCompile(`phk_\w{8}_\w+`).FindString(printed)
}

func (s *site) expectAtEachNode(key, status string) {
	s.t.Helper()
	for _, address := range s.http {
		const request = `curl -sS -o /dev/null -w '%%{http_code}' --cacert "$PAYHUB_CA" -H 'Authorization: Bearer %s' https://%s/v1/payments`
		s.until("tenants/greenbank", fmt.Sprintf(request, key, address), status)
	}
}

// Each node is killed in turn, so the payment's partition loses its leader wherever that is. So does that of the issued keys.
func TestAWaitingEscrowIsReleasedOnceAfterAFailover(t *testing.T) {
	db := startPostgres(t)
	s := initSite(t, 3, "--postgres '"+db.url()+"'")
	must(t, db.exec(s.sh("", "cat schemas.sql")))
	const settings = `escrowAccounts: [escrow]\n      flows: {payment-transfer: escrow}`
	s.sh("", `sed -i '0,/accountSystem:/s//`+settings+`\n      &/' node-*/payhub.yaml`)
	s.start()
	s.openAccounts()
	s.act("escrow", "payhub account open escrow --tenant greenbank --holder Escrow --currency USD --alias ACCOUNT_ID:escrow")
	s.act("seller", "payhub account open seller --tenant greenbank --holder Seller --currency USD --alias MSISDN:27710100003")
	s.deployApproved(filepath.Join(dev.Root(), "examples/escrow/escrow.bpmn"), "escrow")

	const (
		order = `{"from":{"type":"MSISDN","id":"27710100001"},"to":{"type":"MSISDN","id":"27710100003","institution":"greenbank"},` +
			`"amount":"60.00","currency":"USD","metadata":{"escrow":"true"}}`
		asked = `"name":"release"`
	)
	path := "/payments/" + s.callV1("/payments", order, `"state"`).ID
	question := s.callV1(path, "", asked).NextAction.ID
	key := s.issueKey("shop")
	s.expectAtEachNode(key, "200")
	s.until("users/operator", "payhub apikey revoke shop --tenant greenbank --reason leaked --id revoke", "")
	s.expectAtEachNode(key, "401")
	for id := range s.nodes {
		s.kill(id)
		s.start()
	}
	s.expectAtEachNode(key, "401")
	if again := s.callV1(path, "", asked).NextAction.ID; again != question {
		t.Errorf("the question %s has become %s", question, again)
	}
	s.until("users/operator", "payhub account list --tenant greenbank | grep escrow", " 60.00")

	for range 2 {
		s.callV1(path+"/confirm", fmt.Sprintf(`{"actionId":%q}`, question), `"state":"COMMITTED"`)
	}
	s.until("users/operator", `if ! payhub instance list --state ACTIVE | grep escrow; then echo ended; fi`, "ended")
	for account, balance := range map[string]string{"ada": " 40.00", "escrow": " 0.00", "seller": " 60.00"} {
		s.until("users/operator", "payhub account list --tenant greenbank | grep "+account, balance)
	}
}
