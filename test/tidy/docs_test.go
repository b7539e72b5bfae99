//go:build tidy

package tidy

import (
	"fmt"
	"go/token"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// houseOf returns a house that has these files and no packages.
func houseOf(t *testing.T, files map[string]string) *House {
	t.Helper()
	house := &House{Root: t.TempDir(), Fset: token.NewFileSet()}
	for name, text := range files {
		file := filepath.Join(house.Root, filepath.FromSlash(name))
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := house.walk(); err != nil {
		t.Fatal(err)
	}
	return house
}

func TestDocsRulesFindWhatIsMissing(t *testing.T) {
	house := houseOf(t, map[string]string{
		indexPage:            "[a](guides/operate/alerts.md#nodedown), [b](adr/README.md), [older flows](guides/a.md)",
		alertsPage:           "### NodeDown\n[a](" + projectURL + "docs/orphan.md#here)\n[b](" + projectURL + "docs/orphan.md#gone)",
		"docs/adr/README.md": "[1](1.md)",
		"docs/adr/1.md":      "[not an index](../orphan.md)",
		"docs/guides/a.md":   "Legs.\nA flow without\nlegs.",
		"docs/orphan.md":     "# Here",
		"board.json":         "See " + alertsPage + ", NodeDown.\nSee " + alertsPage + ", NodeGone.",
		"hub/doctor.go":      "// See NodeDown in " + alertsPage + ".\n// See NodeGone in " + alertsPage + ".",
		"hub/hub.go":         "// See docs/orphan.md.\n// See docs/gone.md.\n",
		"rules.yml":          "a: " + projectURL + "docs/orphan.md#here\nb: " + projectURL + "docs/orphan.md#gone",
	})
	var got []string
	for _, check := range []func(*House) []Offence{checkIndex, checkLinks, checkPagePaths, checkOneModel} {
		for _, offence := range check(house) {
			got = append(got, offence.Where)
		}
	}
	want := []string{
		"docs/orphan.md", alertsPage + ":3", "board.json:2", "hub/doctor.go:2", "hub/hub.go:2", "rules.yml:2", "docs/guides/a.md:2",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestOneWordOrPageOverALimitIsFound(t *testing.T) {
	words := func(n int) string { return strings.Repeat("word\n", n) }
	const late = "\n\n\n\n\nGenerated from"
	for want, change := range map[string]map[string]string{
		"":                                 {},
		"hand-written words in the manual": {"docs/1.md": late, "CHANGELOG.md": ""},
		"hand-written pages in the manual": {"docs/guides/new.md": ""},
		"words of Markdown":                {"examples/README.md": words(1)},
	} {
		files := map[string]string{
			"README.md": words(maxManualWords), "CHANGELOG.md": words(maxMarkdownWords - maxManualWords - 7),
			"docs/adr/1.md": words(1), "docs/contributing/a.md": words(1), architecturePage: words(1),
			"docs/reference/a.md": "# A\n\nGenerated from", "a/testdata/a.md": words(1), "dist/a.md": words(1),
		}
		for i := 1; i < maxManualPages; i++ {
			files[fmt.Sprintf("docs/%d.md", i)] = ""
		}
		for name, text := range change {
			files[name] = text
		}
		got := ""
		for _, offence := range checkManualSize(houseOf(t, files)) {
			got += offence.Name
		}
		if got != want {
			t.Errorf("found %q, want %q", got, want)
		}
	}
}

func TestGeneratedPagesFollowTheirSources(t *testing.T) {
	const rules = "groups: [{name: payhub-a, rules: [{alert: NodeDown, annotations: {action: '[Restart](" + projectURL + "docs/a.md#b)'}}]}]"
	house := houseOf(t, map[string]string{
		alertsPage: "old", limitsFile: "old", alertRules: rules,
		limitsTemplate: "{api.maxBody KiB}, {api.maxValues}, {api.maxValues million}, {api.share percent}, {api.timeout s}",
	})
	house.Packages = []*Package{checkedPackage(t, "api", limitsSource)}
	if found := checkGeneratedPages(house); len(found) != 2 {
		t.Errorf("two pages are out of date, and the rule finds %v", found)
	}
	if page, err := house.limits(); err != nil || page != "64 KiB, 1,500,000, 1.5 million, 75 percent, 10 s" {
		t.Errorf("the limits are %q, %v", page, err)
	}
	if page, err := house.alerts(); err != nil || !strings.Contains(page, "### NodeDown\n\n[Restart](../../a.md#b)\n") {
		t.Errorf("the runbook is %q, %v", page, err)
	}
	house.Packages = nil
	if _, err := house.limits(); err == nil {
		t.Error("a constant that is gone is no error")
	}
}

func TestACodeWithoutATextIsAnError(t *testing.T) {
	house := houseOf(t, map[string]string{
		englishTexts:   `{"reason.HOOK_FAILED": "No result.", "advice.HOOK_FAILED": "Repair it."}`,
		"flows/a.bpmn": `{code: "HOOK_FAILED"} {code: "NEW"}`,
	})
	page, err := house.errorCodes()
	if !strings.Contains(page, "`HOOK_FAILED` | No result. | Repair it.\n") || !strings.Contains(fmt.Sprint(err), "the code NEW needs") {
		t.Errorf("the page is %q, %v", page, err)
	}
}
