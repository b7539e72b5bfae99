package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/authoring/lint"
	"github.com/payhub/payhub/hub/internal/cli/develop"
)

const grantBounds = `, most: "1", limit: {period: day, amount: "5", currency: USD}`

func TestLintChecksTheNamesOfGrantsAgainstTheSettings(t *testing.T) {
	for grant, want := range map[string]string{
		"name: round-up, process: round-up": "",
		"name: roundup, process: round-up":  `no tenant has the grant "round-up" for this process`,
		"name: round-up, process: other":    `no tenant has the grant "round-up" for this process`,
	} {
		settings := filepath.Join(t.TempDir(), "payhub.yaml")
		text := "hub: {tenants: [{id: greenbank, accountAttributes: [savings], grants: [{" + grant + ", from: payer, to: payer.savings" +
			grantBounds + "}]}]}"
		if err := os.WriteFile(settings, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		files, err := develop.LintFiles(t.Context(), []string{"../../../examples/round-up"}, "")
		if err == nil {
			err = develop.CheckSettings(files, settings)
		}
		if got := strings.Join(lint.Warnings(files), "\n"); err != nil || (got == "") != (want == "") || !strings.Contains(got, want) {
			t.Errorf("%s: got %q and %v, want %q", grant, got, err, want)
		}
	}
}

func TestLintFindsAFixedAccountThatPaysBeforeTheHold(t *testing.T) {
	for from, warns := range map[string]bool{"{account: promotions}": true, "payer.creditLine": false} {
		settings := filepath.Join(t.TempDir(), "payhub.yaml")
		text := "hub: {tenants: [{id: greenbank, grants: [{name: overdraft, process: overdraft, from: " + from + ", to: payer" +
			grantBounds + "}]}]}"
		if err := os.WriteFile(settings, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		files, err := develop.LintFiles(t.Context(), []string{"../../../examples/overdraft"}, "")
		if err == nil {
			err = develop.CheckSettings(files, settings)
		}
		if got := strings.Join(lint.Warnings(files), "\n"); err != nil || strings.Contains(got, "until the payment is COMMITTED") != warns {
			t.Errorf("from %s: got %q and %v", from, got, err)
		}
	}
}

func TestTheExamplesWithGrantsAndFactsHaveNoWarning(t *testing.T) {
	for _, example := range []string{"agent-commission", "cashback", "code-by-sms", "overdraft", "unusual-payments"} {
		files, err := develop.LintFiles(t.Context(), []string{"../../../examples/" + example}, "")
		if warnings := lint.Warnings(files); err != nil || len(warnings) > 0 {
			t.Errorf("%s: %q, %v", example, warnings, err)
		}
	}
}

func TestLintKnowsTheFieldsOfABalanceAndATally(t *testing.T) {
	for file, change := range map[string][2]string{
		"overdraft/overdraft.bpmn":               {"balance.available", "balance.free"},
		"unusual-payments/unusual-payments.bpmn": {`"=tally"`, `"=tally.free"`},
	} {
		model, err := os.ReadFile("../../../examples/" + file)
		if err != nil {
			t.Fatal(err)
		}
		misspelt := sdk.Resource{Name: "a.bpmn", Content: []byte(strings.ReplaceAll(string(model), change[0], change[1]))}
		warnings := lint.Warnings(lint.All(t.Context(), []sdk.Resource{misspelt}, "", time.Now()))
		if !strings.Contains(strings.Join(warnings, ""), "free") {
			t.Errorf("%s: got %q", file, warnings)
		}
	}
}
