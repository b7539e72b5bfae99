package tidy

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestDocsRulesFindWhatIsMissing(t *testing.T) {
	house := &House{Root: t.TempDir(), Packages: []*Package{
		{Path: "hub", Files: []*File{{Path: "hub/hub.go"}}}, {Path: "hub/api"}, {Path: "hub/new"}, {Path: "test/suite"},
	}}
	for name, text := range map[string]string{
		indexPage:            "[a](contributing/packages.md#packages), [b](adr/README.md), [older flows](guides/a.md)",
		packagesPage:         "| `hub` | `api` |\n| `engine` | `new` |\n",
		"docs/adr/README.md": "[1](1.md)",
		"docs/adr/1.md":      "[not an index](../orphan.md)",
		"docs/guides/a.md":   "Legs.\nA flow without\nlegs.",
		"docs/orphan.md":     "",
		"hub/hub.go":         "// See docs/orphan.md.\n// See docs/gone.md.\n",
	} {
		file := filepath.Join(house.Root, filepath.FromSlash(name))
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if filepath.Ext(name) == ".md" {
			house.Documents = append(house.Documents, name)
		}
	}
	var got []string
	for _, check := range []func(*House) []Offence{checkIndex, checkPagePaths, checkArchitecture, checkOneModel} {
		for _, offence := range check(house) {
			got = append(got, offence.Where)
		}
	}
	if diff := cmp.Diff([]string{"docs/orphan.md", "hub/hub.go:2", "hub/new", "docs/guides/a.md:2"}, got); diff != "" {
		t.Error(diff)
	}
}
