package cli

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/internal/testkit"
)

func TestSimMojaloop(t *testing.T) {
	base := startSimulator(t, "mojaloop", "--seed", "7", "--unsigned",
		"--faults", "[{kind: double, method: POST, resource: transfers, share: 1}]",
		"--participants", "[{fspId: greenbank, url: 'http://127.0.0.1:1/fspiop'}]",
		"--parties", "[{partyIdType: MSISDN, partyIdentifier: '27710101999', fspId: greenbank}]") + "/sim/mojaloop"
	order := `{"payer":{"partyIdType":"MSISDN","partyIdentifier":"27820000001"},"payee":{"partyIdType":"MSISDN","partyIdentifier":"27820000002"},"amount":{"currency":"USD","amount":"25"}}`
	response, err := http.Post(base+"/peers/payerpeer/payments", "application/json", strings.NewReader(order))
	if err != nil {
		t.Fatal(err)
	}
	var payment struct{ TransferID, State string }
	_ = json.NewDecoder(response.Body).Decode(&payment)
	_ = response.Body.Close()
	testkit.Eventually(t, "the payment is committed", func() bool {
		if response, err = http.Get(base + "/peers/payerpeer/payments/" + payment.TransferID); err != nil {
			t.Fatal(err)
		}
		_ = json.NewDecoder(response.Body).Decode(&payment)
		_ = response.Body.Close()
		return payment.State == "COMMITTED"
	})
}

func TestSimMojaloopSaysWhatIsWrong(t *testing.T) {
	file := filepath.Join(t.TempDir(), "scheme.yaml")
	if err := os.WriteFile(file, []byte("peers: []\nfaults:\n  - {kind: lost, often: 1}\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ args, says string }{
		{"--participants [{fspId: x, url: nowhere}]", `url "nowhere" of x`},
		{"--participants [{fsp: x}]", `unknown field "fsp"`},
		{"--faults [{kind: sleepy, count: 1}]", `kind "sleepy"`},
		{"--parties [{partyIdType: MSISDN, partyIdentifier: '1', fspId: nobody}]", "is not a participant"},
		{"--peers {", "--peers"},
		{"--file " + file, `unknown field "often"`},
		{"--file " + file + "x", "no such file"},
		{"--key " + file, "private key"},
	} {
		flag, value, _ := strings.Cut(c.args, " ")
		r := payhub(nil, "sim", "mojaloop", "--listen", "127.0.0.1:0", flag, value)
		if r.code != kit.ExitUsage || !strings.Contains(r.err, c.says) {
			t.Errorf("%s: %d %s", c.args, r.code, r.err)
		}
	}
}
