package install

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/goccy/go-yaml"
)

// harmless are the settings that an update adds without a request. Any other one that the template gains is only offered.
var harmless = []string{"engine.commitDelay", "backup.incremental"}

const tenantsSetting = "hub.tenants"

// usualSettings returns the settings that all new installations have in common, with those of one tenant as hub.tenants. It compares two
// that differ in every option, so the template is the only list of them.
func usualSettings() (map[string]any, error) {
	var trees [2]map[string]any
	for i, name := range []string{"a", "b"} {
		o := Options{
			Target: Local, Dir: "/" + name, Nodes: 1 + i, FirstPort: 2000 + 1000*i, Tenants: []string{name}, Postgres: "postgres://" + name,
			Users: Users{[]string{name + "1"}, []string{name + "2"}, []string{name + "3"}}, Now: time.Unix(0, 0),
		}
		made, err := Plan(o)
		if err != nil {
			return nil, err
		}
		if err := yaml.Unmarshal(made.Files[fmt.Sprintf("node-%d/payhub.yaml", i)], &trees[i]); err != nil {
			return nil, err
		}
		hub := trees[i]["hub"].(map[string]any)
		hub["tenants"] = hub["tenants"].([]any)[0]
	}
	return common(trees[0], trees[1]), nil
}

func common(a, b map[string]any) map[string]any {
	both := map[string]any{}
	for key, value := range a {
		inA, isSection := value.(map[string]any)
		inB, _ := b[key].(map[string]any)
		if shared := common(inA, inB); isSection && len(shared) > 0 {
			both[key] = shared
		} else if reflect.DeepEqual(value, b[key]) {
			both[key] = value
		}
	}
	return both
}

func hasSetting(section map[string]any, name string) (found bool) {
	for key := range strings.SplitSeq(name, ".") {
		var value any
		value, found = section[key]
		section, _ = value.(map[string]any)
	}
	return found
}

// addition is a key that a section lacks.
type addition struct {
	setting, tenant string
	// path leads to the section, and has keys and indexes.
	path  []any
	key   string
	value any
}

// missingFrom compares a section of the user's settings with the usual one. at describes that section.
func missingFrom(own, usual map[string]any, at addition) (missing []addition) {
	for _, key := range slices.Sorted(maps.Keys(usual)) {
		inner := at
		inner.setting, inner.path = strings.TrimPrefix(at.setting+"."+key, "."), append(slices.Clip(at.path), key)
		value, isSet := own[key]
		section, isSection := value.(map[string]any)
		usualSection, _ := usual[key].(map[string]any)
		list, _ := value.([]any)
		switch {
		case inner.setting == tenantsSetting:
			missing = append(missing, missingFromTenants(list, usualSection, inner)...)
		case !isSet:
			missing = append(missing, addition{setting: inner.setting, tenant: at.tenant, path: at.path, key: key, value: usual[key]})
		case isSection:
			missing = append(missing, missingFrom(section, usualSection, inner)...)
		}
	}
	return missing
}

func missingFromTenants(tenants []any, usual map[string]any, list addition) (missing []addition) {
	for i, entry := range tenants {
		at := addition{setting: list.setting, tenant: fmt.Sprint(entry), path: append(slices.Clip(list.path), i)}
		own, hasSettings := entry.(map[string]any) // A tenant may be a bare id.
		if hasSettings {
			at.tenant = fmt.Sprint(own["id"])
		}
		missing = append(missing, missingFrom(own, usual, at)...)
	}
	return missing
}

func (u *Update) planSettings(node string, usual map[string]any, enable []string) error {
	file, root := node+"/payhub.yaml", addition{}
	if u.folder.namespace != "" {
		file, root.path = "values.yaml", []any{"config"}
	}
	text, err := u.folder.read(file)
	if err != nil {
		return err
	}
	var tree any
	if err := u.folder.readYAML(file, &tree); err != nil {
		return err
	}
	own, _ := valueAt(tree, root.path).(map[string]any)
	for _, a := range missingFrom(own, usual, root) {
		change := Change{State: Offered, File: file, Setting: a.setting, Tenant: a.tenant}
		if change.Detail, err = jsonText(a.value); err != nil {
			return err
		}
		isRequested := func(name string) bool { return strings.HasPrefix(a.setting+".", name+".") }
		if slices.Contains(harmless, a.setting) || slices.ContainsFunc(enable, isRequested) {
			change.State = Manual
			if edited, ok := insert(text, a); ok {
				text, u.files[file], change.State = edited, edited, Applied
			}
		}
		u.Changes = append(u.Changes, change)
	}
	return nil
}
