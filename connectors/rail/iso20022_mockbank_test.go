//go:build slow

package rail_test

import (
	"fmt"
	"net"
	"net/http"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/rail/iso20022"
	"github.com/payhub/payhub/internal/platform/freeport"
	"github.com/payhub/payhub/internal/testkit"
)

// startMockBank installs mock-bank from PyPI, and starts it on a Friday after its cut-off.
func startMockBank(t *testing.T) (url string, control func(method, path, body string) error) {
	program := filepath.Join(installFromPyPI(t, "mock-bank==0.9.0"), "mock-bank")
	address := must(freeport.Address("127.0.0.1"))
	host, port, _ := net.SplitHostPort(address)
	bank := exec.CommandContext(t.Context(), program, "--host", host, "--port", port, "--clock", "2027-01-08T16:00")
	if err := bank.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = bank.Wait() }) // The end of the test's context kills it.
	return "http://" + address, func(method, path, body string) error {
		response, err := http.DefaultClient.Do(must(http.NewRequest(method, "http://"+address+"/_mock"+path, strings.NewReader(body))))
		if err != nil {
			return err
		}
		defer response.Body.Close()
		if response.StatusCode != http.StatusOK {
			return fmt.Errorf("%s %s returned %s", method, path, response.Status)
		}
		return nil
	}
}

func TestMockBankPaysAFile(t *testing.T) {
	url, control := startMockBank(t)
	for _, version := range []string{"pain.001.001.03", "pain.001.001.09"} {
		testkit.Succeeds(t, "the bank is reset", func() error { return control(http.MethodPost, "/reset", "") })
		bank := openBank(t, iso20022.Options{HTTP: http.DefaultClient}, func(s *iso20022.Settings) {
			s.Portal, s.Version, s.ServiceLevel = false, version, "SEPA"
			s.HTTPS = iso20022.HTTPS{URL: url, UploadPath: "/payments", ListPath: "/_mock/mailbox?leave", FetchPath: "/_mock/mailbox/{id}"}
		})
		const returnFirst = `{"behaviour": "return-later", "parameters": {"days": 1, "end_to_end_id": %q}}`
		if err := control(http.MethodPatch, "/accounts/ACME", fmt.Sprintf(returnFirst, endToEnd(1))); err != nil {
			t.Fatal(err)
		}
		s := submissionOf(2)
		s.Members[1].Party.ID = "NL84MOCK0000000003" // closed
		for range 2 {
			if got := bank.Submit(t.Context(), s).Result; got.State != rail.Pending {
				t.Fatalf("the upload of %s gives %+v", version, got)
			}
		}
		if err := control(http.MethodPost, "/advance?to=2027-01-13", ""); err != nil {
			t.Fatal(err)
		}
		var responses []rail.Response
		mailbox := bank.(rail.Mailbox)
		for _, name := range must(mailbox.ListFiles(t.Context())) {
			responses = append(responses, must(bank.ReadFile(must(mailbox.FetchFile(t.Context(), name))))...)
		}
		got := describeResponses(responses)
		for want, times := range map[string]int{
			"S1 pending; 2 rejected ACCOUNT_CLOSED": 1, "S1 duplicate": 1, "1 done MB-PMT-1 10.50 EUR": 2, "1 returned 10.50 EUR AC04": 3,
		} {
			if strings.Count(got, want) != times {
				t.Errorf("the responses to %s are %q, want %q %d times", version, got, want, times)
			}
		}
	}
}
