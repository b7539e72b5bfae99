package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestAnExportedFlowWithLegsPassesItsTestsUnderANewID(t *testing.T) {
	dir := t.TempDir()
	expect := func(code int, want string, args ...string) string {
		t.Helper()
		r := payhub(nil, args...)
		if r.code != code || !strings.Contains(r.out+r.err, want) {
			t.Fatalf("%v: want exit code %d and %q, got %+v", args, code, want, r)
		}
		return r.out
	}
	expect(0, "payment-payout", "flow", "list")
	expect(0, "payhub.payment.fee.json", "flow", "templates", "--dir", dir)
	expect(0, "payment-checks.bpmn", "flow", "export", "payment-incoming", "--as", "mine", "--dir", dir)
	expect(0, "coverage of mine: 9 of 9 paths", "flow", "test", dir)
	if out := expect(0, "ok, [mine]", "lint", dir); strings.Contains(out, "warning") {
		t.Errorf("lint warns of an unchanged copy:\n%s", out)
	}

	file := filepath.Join(dir, "mine.bpmn")
	model, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(strings.ReplaceAll(string(model), "payhub.payment.deliver", "http.request")), 0o600); err != nil {
		t.Fatal(err)
	}
	expect(0, "connect it as a rail", "lint", dir)

	for id, want := range map[string]string{"../a": "must start with a letter", "book": "an element", "resolve-outcome": "a built-in flow"} {
		expect(2, want, "flow", "export", "payment-payout", "--as", id, "--dir", dir)
	}
	expect(2, "only a payment flow with legs", "flow", "export", "resolve-outcome", "--as", "mine", "--dir", dir)
	expect(2, "there is no built-in flow", "flow", "export", "local-transfer", "--dir", dir)
}
