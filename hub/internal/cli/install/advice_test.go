package install

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"

	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/operators/doctor"
)

// unadvised are the settings of payhub init that are a matter of taste, or whose defaults do the same.
var unadvised = []string{"log.format", "hub.tenants.reconciliation.timeZone"}

// A setting that the template gains must get a finding or advice, or an existing installation would never learn of it.
func TestTheDoctorMentionsEachSettingThatInitWrites(t *testing.T) {
	o := optionsFor(t, Local)
	files := planned(t, o)
	must(t, Write(o.Dir, files))
	// remarks counts the findings and the advice for a node that lacks one setting.
	remarks := func(without string) (findings, advice int, err error) {
		var tree map[string]any
		must(t, yaml.Unmarshal(files["node-0/payhub.yaml"], &tree))
		removeSetting(tree, without)
		text, err := yaml.Marshal(tree)
		must(t, err)
		file := filepath.Join(o.Dir, "node-0/edited.yaml")
		must(t, os.WriteFile(file, text, 0o600))
		loaded, err := config.Load(config.Sources{File: file})
		if err != nil {
			return 0, 0, err
		}
		facts := doctor.Facts{Config: &loaded.Config, Ledgers: []doctor.Ledger{{Tenant: "a"}}}
		return len(doctor.Examine(facts)), len(doctor.Advise(&loaded.Config)), nil
	}
	usualFindings, advice, err := remarks("")
	if err != nil || advice > 0 {
		t.Fatalf("a new installation gets advice on %d settings, and the error %v", advice, err)
	}
	usual, err := usualSettings()
	must(t, err)
	for _, name := range settingNames(usual, "") {
		findings, advice, err := remarks(name)
		isMentioned := err != nil || findings > usualFindings || advice > 0
		if isMentioned == slices.Contains(unadvised, name) {
			t.Errorf("%s: the doctor mentions it: %t. Add it to doctor.Advise, or correct the list of unadvised settings", name, isMentioned)
		}
	}
}

func removeSetting(section map[string]any, name string) {
	key, rest, isNested := strings.Cut(name, ".")
	if !isNested {
		delete(section, key)
		return
	}
	inner := section[key]
	if tenants, ok := inner.([]any); ok {
		inner = tenants[0]
	}
	removeSetting(inner.(map[string]any), rest)
}

func settingNames(section map[string]any, prefix string) (names []string) {
	for key, value := range section {
		inner, isSection := value.(map[string]any)
		if isSection {
			names = append(names, settingNames(inner, prefix+key+".")...)
		} else {
			names = append(names, prefix+key)
		}
	}
	return names
}
