package cli

import (
	"testing"

	"github.com/payhub/payhub/hub/internal/cli/scaffold"
	"github.com/payhub/payhub/internal/testkit"
)

// test/connectors has the scaffolds of the other languages.
func TestTheScaffoldedGoAccountSystemPassesTheKit(t *testing.T) {
	testkit.Integration(t)
	dir := t.TempDir()
	if r := payhub(nil, "ams", "new", "acme", "--language", "go", "--dir", dir); r.code != 0 {
		t.Fatal(r.err)
	}
	language := scaffold.AccountSystem.Languages["go"]
	adapter := startAdapter(t, dir, language.Test+" && "+language.Run())
	for _, holds := range []string{"native", "debit"} {
		r := payhub(nil, "ams", "test", adapter, "--holds", holds, "--send-instruction", "--timeout", "5m")
		if t.Log(holds, r.out); r.code != 0 {
			t.Error(r.err)
		}
	}
}
