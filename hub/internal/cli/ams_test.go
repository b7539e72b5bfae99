package cli

import (
	"testing"

	"github.com/payhub/payhub/hub/internal/cli/scaffold"
	"github.com/payhub/payhub/internal/testkit"
)

// Each scaffold is started as its README says, and passes the kit unedited.
func TestScaffoldedAdaptersPassTheKit(t *testing.T) {
	testkit.Integration(t)
	for name, language := range scaffold.AccountSystem.Languages {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			if r := payhub(nil, "ams", "new", "acme", "--language", name, "--dir", dir); r.code != 0 {
				t.Fatal(r.err)
			}
			adapter := startAdapter(t, dir, language.Run)
			for _, holds := range []string{"native", "debit"} {
				r := payhub(nil, "ams", "test", adapter, "--holds", holds, "--send-instruction", "--timeout", "5m")
				if t.Log(holds, r.out); r.code != 0 {
					t.Error(r.err)
				}
			}
		})
	}
}
