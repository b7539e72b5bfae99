package install

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"
	"github.com/google/go-cmp/cmp"
)

func updated(t *testing.T, dir string, enable ...string) (lines []string) {
	t.Helper()
	f, err := Open(dir)
	must(t, err)
	u, err := f.PlanUpdate(enable)
	must(t, err)
	must(t, u.Apply())
	for _, c := range u.Changes {
		lines = append(lines, c.State+" "+c.Setting)
	}
	slices.Sort(lines)
	return slices.Compact(lines)
}

// earlier lacks some settings, and has a user's edits.
var earlier = strings.NewReplacer(
	"commitDelay: 25ms\n", "# Our own note.\n", "incremental: true\n", "\n", "thinAfter: 24h\n", "\n",
	"reconciliation: {timeZone: UTC}\n", "\n", "retention: 168h", "retention: 72h",
)

func TestAnUpdateKeepsEditsAndAddsNoRuleUnasked(t *testing.T) {
	for _, target := range Targets() {
		o := optionsFor(t, target)
		o.Owner, o.Tenants, o.FirstPort = "1:2", []string{"a", "b"}, 20000
		if target == Systemd || target == Helm {
			o.FirstPort = 0
		}
		files := planned(t, o)
		edited := maps.Clone(files)
		settingsFile := map[bool]string{true: "values.yaml", false: "node-2/payhub.yaml"}[target == Helm]
		edited[settingsFile] = []byte(earlier.Replace(string(files[settingsFile])))
		must(t, Write(o.Dir, edited))
		f := &Folder{dir: o.Dir}

		got := updated(t, o.Dir)
		offers := []string{"offered backup.thinAfter", "offered hub.tenants.reconciliation"}
		applied := []string{"applied backup.incremental", "applied engine.commitDelay"}
		if want := append(applied, offers...); !slices.Equal(got, want) {
			t.Errorf("%s: the changes are %q, want %q", target, got, want)
		}
		if got := updated(t, o.Dir); !slices.Equal(got, offers) {
			t.Errorf("%s: a second update has %q", target, got)
		}
		updated(t, o.Dir, "hub.tenants", "backup.thinAfter")
		var has, want any
		text := f.text(t, settingsFile)
		must(t, yaml.Unmarshal([]byte(text), &has))
		must(t, yaml.Unmarshal([]byte(strings.ReplaceAll(string(files[settingsFile]), "retention: 168h", "retention: 72h")), &want))
		if diff := cmp.Diff(want, has); diff != "" || !strings.Contains(text, "# Our own note.") {
			t.Errorf("%s: %s\n%s", target, diff, text)
		}
		for name, content := range files {
			if name != settingsFile && !strings.HasSuffix(name, "/") && f.text(t, name) != string(content) {
				t.Errorf("%s: %s is not that of a new installation", target, name)
			}
		}
	}
}

func TestAnUpdateRejectsAMisspeltSetting(t *testing.T) {
	f := written(t, optionsFor(t, Local))
	if _, err := f.PlanUpdate([]string{"hub.tenants.checks.strikt"}); err == nil {
		t.Error("a misspelt setting is accepted")
	}
}

func TestAnInsertionChangesNothingElse(t *testing.T) {
	for text, want := range map[string]string{
		"a:\n  # of b\n  b: 1\nz: 2\n":                        "a:\n  c: true\n  # of b\n  b: 1\nz: 2\n",
		"z: {a: 1}\na: {b: 1}\n":                              "z: {a: 1}\na: {c: true, b: 1}\n",
		"a:\n  y:  'é' # y\n\n  # of b\n  b: 1\n":             "a:\n  y:  'é' # y\n\n  c: true\n  # of b\n  b: 1\n",
		"{é: 1, a: {}}":                                       "{é: 1, a: {c: true, }}",
		"a:\r\n  y: 1\r\n  b: 1\r\n":                          "a:\r\n  y: 1\r\n  c: true\n  b: 1\r\n",
		"# heading\r\n# more\r\na:\r\n  # of b\r\n  b: 1\r\n": "# heading\r\n# more\r\na:\r\n  c: true\n  # of b\r\n  b: 1\r\n",
		"z: |\n  a:\n    b: 1\na:\n  b: 1\n":                  "z: |\n  a:\n    b: 1\na:\n  c: true\n  b: 1\n",
		"z: &z {b: 1}\na: *z\n":                               "",
		"a: &a {b: 1}\nz: *a\n":                               "",
		"a: bare\n":                                           "",
	} {
		if got, _ := insert([]byte(text), addition{path: []any{"a"}, key: "c", value: true}); string(got) != want {
			t.Errorf("%q becomes %q, want %q", text, got, want)
		}
	}
}
