//go:build integration || slow

package mojaloop

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// passwordRequest asks dev.Payer for money, who is to agree by a one-time password.
func passwordRequest() string {
	return strings.Replace(dev.TransferBody("10.50", "USD"), "{", `{"authenticationType":"OTP",`, 1)
}

// A payer agrees at the payee's device: the bank sends a password, a wrong one costs a try, the right one pays. A payer who declines there
// pays nothing. The password is neither in the log nor in what is exported.
func TestAPayerAgreesByAPassword(t *testing.T) { hubtest.Test(t, testAPayerAgreesByAPassword) }

func testAPayerAgreesByAPassword(t *testing.T) {
	sent := make(chan string, 10)
	bank := hubtest.NewServer(t, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var event struct{ Data struct{ OTP string } }
		if json.NewDecoder(r.Body).Decode(&event) == nil {
			sent <- event.Data.OTP
		}
	}))
	exported := t.TempDir()
	s := newScheme(t, map[string]any{"passwords": bank.URL}, nil, "--connectors.webhook.key", strings.Repeat("k", 32),
		"--exporters", fmt.Sprintf("[{kind: file, dir: %q, filter: {records: [event, command, rejection]}}]", exported))
	ask := func(name string) (id string) {
		a := s.Ask(http.MethodPost, "/channel/transactionRequest", passwordRequest(), "Platform-TenantId: "+dev.PayeeBank, "X-CorrelationID: "+name, "Content-Type: application/json")
		var created struct{ TransactionID string }
		if a.JSON(t, &created); a.Status != http.StatusOK {
			t.Fatalf("%d %s", a.Status, a.Body)
		}
		return created.TransactionID
	}
	declined := ask("declined")
	s.enter(t, declined, 3, `{"response":"REJECTED"}`)
	s.requestEnds(t, declined, "ABORTED")
	<-sent

	s.run(t, "rail pause mojaloop --tenant greenbank --reason test --watch") // it delays the payment, and rejects no request
	agreed := ask("agreed")
	s.enter(t, agreed, 3, `{"response":"RESEND"}`)
	password := <-sent
	if again := <-sent; again != password {
		t.Errorf("sent %s, then %s", password, again)
	}
	const wrong = "000000" // too short to be right
	s.enter(t, agreed, 3, `{"response":"ENTERED","otp":"`+wrong+`"}`)
	s.enter(t, agreed, 2, `{"response":"ENTERED","otp":"`+password+`"}`)
	s.run(t, "rail resume mojaloop --tenant greenbank --reason test --watch")
	s.requestEnds(t, agreed, "COMMITTED")
	s.expectOnlyLegs(t)
	awaitMoney(t, s, paid)
	s.CheckBooks()
	records := ""
	for range 150 {
		if records = contents(t, exported); strings.Count(records, `"name":"entry"`) > 4 { // one at least for each thing that a payer did
			break
		}
		sleep()
	}
	if !strings.Contains(records, `"otp":"masked-`) && !strings.Contains(records, `\"otp\":\"masked-`) {
		t.Errorf("what payers did is not exported, in %d bytes", len(records))
	}
	for where, text := range map[string]string{"log": s.Log(), "exported records": records} {
		if at := strings.Index(text, `"`+password); at >= 0 {
			t.Errorf("the password is in the %s: …%s…", where, text[max(0, at-300):at+10])
		}
	}
}

// contents is all that the files of a folder have.
func contents(t *testing.T, folder string) string {
	t.Helper()
	var all strings.Builder
	err := filepath.WalkDir(folder, func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		text, err := os.ReadFile(path)
		all.Write(text)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all.String()
}

// enter says what the payer does once their institution asks, with so many tries left.
func (s *scheme) enter(t *testing.T, id string, retriesLeft int, body string) {
	t.Helper()
	var now struct{ Authorization struct{ RetriesLeft int } }
	for range 150 {
		now.Authorization.RetriesLeft = 0
		s.Ask(http.MethodGet, "/channel/transfer/"+id, "", "Platform-TenantId: "+dev.PayeeBank).JSON(t, &now)
		if now.Authorization.RetriesLeft == retriesLeft {
			a := s.Ask(http.MethodPost, "/channel/transactionRequest/"+id+"/authorization", body, "Platform-TenantId: "+dev.PayeeBank, "Content-Type: application/json")
			if a.Status != http.StatusOK {
				t.Fatalf("%s: %d %s", body, a.Status, a.Body)
			}
			return
		}
		sleep()
	}
	t.Fatalf("nobody asks for a password with %d tries left: %+v", retriesLeft, now)
}

// requestEnds waits for the end of a request to pay.
func (s *scheme) requestEnds(t *testing.T, id, state string) {
	t.Helper()
	var now dev.Transfer
	for range 150 {
		s.Ask(http.MethodGet, "/channel/transfer/"+id, "", "Platform-TenantId: "+dev.PayeeBank).JSON(t, &now)
		if now.TransferState == state {
			return
		}
		sleep()
	}
	t.Fatalf("the request is %s %+v, want %s", now.TransferState, now.ErrorInformation, state)
}
