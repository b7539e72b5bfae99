//go:build slow

package years

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// A recreated payment has a higher version.
var version = regexp.MustCompile(`"version":\d+`)

// history returns what callers read of the payments and their outcomes, and the times in the operators' list.
func (s *site) history() string {
	s.t.Helper()
	var lines []string
	for _, path := range []string{"/v1/payments", "/v1/events"} {
		var page struct{ Items []json.RawMessage }
		must(s.t, json.Unmarshal([]byte(s.call(http.MethodGet, path, "", "")), &page))
		for _, item := range page.Items {
			if strings.Contains(string(item), `"completedAt"`) {
				lines = append(lines, string(item))
			}
		}
	}
	for _, id := range s.payments {
		lines = append(lines, s.call(http.MethodGet, "/v1/payments/"+id, "", ""))
	}
	var list struct {
		Items []struct{ StartedAt, EndedAt int64 }
	}
	must(s.t, json.Unmarshal([]byte(s.run(operator, "transfer list -o json")), &list))
	slices.Sort(lines)
	return version.ReplaceAllString(strings.Join(lines, "\n"), "") + fmt.Sprint(list)
}

func TestARestoreKeepsHistory(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		var delivered lockedBuffer
		receiver := hubtest.NewServer(t, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { io.Copy(&delivered, r.Body) }))
		s := newSite(t, "")
		must(t, os.WriteFile(s.path("node-0/payhub.yaml"), s.withTenantSettings("callbacks: {private: true, hosts: [127.0.0.1]}"), 0o600))
		s.start()
		s.openCustomers()
		s.post("/v1/webhooks", "hook", fmt.Sprintf(`{"url":%q,"types":["payment.committed"]}`, receiver.URL))
		s.run(admin, "backup create")
		s.pay()
		time.Sleep(5 * time.Second)
		archived := t.TempDir()
		must(t, os.CopyFS(archived, os.DirFS(s.backups)))

		time.Sleep(time.Second)
		s.pay()
		const request = `{"from":{"type":"MSISDN","id":"27710109999","institution":"bluebank"},"to":{"type":"MSISDN","id":%q},` +
			`"amount":"1.00","currency":"USD"}`
		s.post("/v1/payments", "unknown-payer", fmt.Sprintf(request, s.payer))
		const open = "account open --tenant greenbank --holder Eve --currency USD --reason test"
		opened := uuid.FindString(s.run(operator, open, "eve --alias MSISDN:27710100003"))
		waiting := uuid.FindString(s.run(operator, open, "eve-2 --alias MSISDN:27710100004"))
		s.approve(opened)
		time.Sleep(5 * time.Second)
		before, paidOn := s.history(), today()
		s.stop()
		must(t, os.RemoveAll(s.backups))
		must(t, os.CopyFS(s.backups, os.DirFS(archived)))

		time.Sleep(day)
		s.restoreEngine("--accept-loss")
		recovery := uuid.FindString(s.until("WAITING", operator, "backup recover --reason test"))
		s.approve(recovery)
		result := s.run(approver, "action show -o json", recovery)
		for _, want := range []string{"2 recreated", opened + "[^;]* was DONE", waiting + "[^;]* WAITING"} {
			if !regexp.MustCompile(want).MatchString(result) {
				t.Errorf("the result lacks %q:\n%s", want, result)
			}
		}
		time.Sleep(time.Minute)
		if after := s.history(); after != before {
			t.Errorf("callers have read\n%s\nand now read\n%s", before, after)
		}
		s.expectReconciled(paidOn, today())

		latest := s.pay()
		testkit.Contains(t, s.payments[latest], delivered.String)
		for _, id := range s.payments {
			if n := strings.Count(delivered.String(), `"id":"`+id); n != 1 {
				t.Errorf("the webhook got the outcome of %s %d times", id, n)
			}
		}
		if strings.Contains(s.log.String(), "may have missed events") {
			t.Error("the webhook has read the whole feed again")
		}
	})
}
