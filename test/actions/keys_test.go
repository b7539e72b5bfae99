//go:build integration || slow

package actions

import (
	"crypto/sha256"
	"encoding/base32"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// secretOf returns one of the case's keys. It is the same in every run, because the golden files have its id.
func (s *scene) secretOf(which string) string {
	sum := sha256.Sum256([]byte(s.name + which))
	text := base32.StdEncoding.EncodeToString(sum[:])
	return "phk_" + strings.ToLower(text[:8]) + "_" + text[8:34]
}

func (s *scene) onKey(verb string, members ...string) request {
	return withReason("/api/v1/api-keys/greenbank/"+s.name+"/"+verb, members...)
}

func (s *scene) newKeyRequest(verb, which string, members ...string) request {
	secret := s.secretOf(which)
	return s.onKey(verb, append(members, fmt.Sprintf(`"id":%q,"sha256":"%x"`, secret[:12], sha256.Sum256([]byte(secret))))...)
}

// expectKeys checks the status that each key gets, once a change has had the time to reach the node.
func (s *scene) expectKeys(want map[string]int) {
	s.Helper()
	time.Sleep(2 * time.Second)
	for which, status := range want {
		if got := s.send(s.secretOf(which), "", get("/v1/payments")); got.Status != status {
			s.Errorf("the %s key gets %v, want %d", which, got, status)
		}
	}
}

func TestIssuedKeysAndTheirRevocationsSurviveARestore(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		const valid, rejected = http.StatusOK, http.StatusUnauthorized
		startHub(t, []actionCase{{name: "shop", hub: idleHub}}, "refund").play("shop", func(s *scene) {
			if got := s.try(staff, s.newKeyRequest("issue", "first", `"days":0`)); got.Status != http.StatusBadRequest {
				s.Errorf("a key for no days gets %v", got)
			}
			for _, account := range []string{"ACCOUNT_ID/none", "MSISDN/27710000000"} {
				got := s.try(staff, s.newKeyRequest("issue", "first", `"accounts":["ACCOUNT_ID/green-fees","`+account+`"]`))
				if got.Status != http.StatusUnprocessableEntity || !strings.Contains(got.String(), account) {
					s.Errorf("a key for the unknown account %s gets %v", account, got)
				}
			}
			waiting := actionID(s.do(staff, s.newKeyRequest("issue", "first", `"days":10`)))
			rival := actionID(s.do(staff, s.newKeyRequest("issue", "rival")))
			s.expectKeys(map[string]int{"first": rejected})
			s.do(checker, approval(waiting))
			s.try(checker, approval(rival))
			s.checkOtherUsers(s.awaitWork("keys", "The last API key of shop expires on 2000-01-11"))
			s.act(s.newKeyRequest("rotate", "second"))
			if expiring := s.do(staff, get(workItems+"?kind=keys")); len(expiring.items()) > 0 {
				s.Errorf("after the rotation, the list of work is %v", expiring)
			}
			s.expectKeys(map[string]int{"first": valid, "second": valid, "rival": rejected})
			s.backUp()

			revocation := s.do(staff, withReason("/api/v1/api-keys/greenbank/"+s.secretOf("first")[:12]+"/revoke"))
			if revocation.field("state") != "DONE" {
				s.Errorf("a revocation without an approver is %v", revocation)
			}
			s.act(s.newKeyRequest("rotate", "third", `"overlapSeconds":600`))
			s.expectKeys(map[string]int{"first": rejected, "second": valid, "third": valid})

			s.restore()
			s.expectKeys(map[string]int{"first": http.StatusServiceUnavailable})
			s.act(withReason("/api/v1/recovery"))
			s.expectKeys(map[string]int{"first": rejected, "second": valid, "third": valid})
			time.Sleep(10 * time.Minute)
			s.expectKeys(map[string]int{"second": rejected, "third": valid})
		})
	})
}
