package scenario

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"

	"github.com/payhub/payhub/hub/internal/config"
)

// LoadSettings reads the settings that the cases name, and applies each case's tenants to them. It must precede [Run].
func (f *File) LoadSettings(load func(name string) (*config.Loaded, error)) error {
	for i := range f.cases {
		c := &f.cases[i]
		if c.Setup.Settings == "" {
			continue
		}
		named, err := load(c.Setup.Settings)
		if err != nil {
			return fmt.Errorf("%s: settings: %w", f.name, err)
		}
		if c.settings, err = withTenants(named, c.Setup.Tenants); err != nil {
			return fmt.Errorf("%s: case %q: tenants: %w", f.name, c.Name, err)
		}
	}
	return nil
}

func withTenants(settings *config.Loaded, tenants map[string]tenantSpec) (*config.Loaded, error) {
	entries := slices.Clone(settings.Document())
	for _, id := range sortedKeys(tenants) {
		at := slices.Index(settings.TenantIDs(), id)
		switch changes := tenants[id].changes; {
		case changes == nil:
		case at < 0:
			return nil, fmt.Errorf("the settings have no tenant %q, only %v", id, settings.TenantIDs())
		default:
			entry, _ := entries[at].(map[string]any)
			entries[at] = overlaid(entry, changes)
		}
	}
	// The text gives numbers the types that they have in a configuration file.
	entries, _, err := config.ParseDocument("the settings", []byte(entries.String()))
	if err != nil {
		return nil, err
	}
	return settings.WithDocument(entries)
}

// overlaid merges objects at every depth. Any other value of above replaces the one below.
func overlaid(below, above map[string]any) map[string]any {
	if below == nil {
		return above
	}
	all := maps.Clone(below)
	for key, value := range above {
		if fields, isObject := value.(map[string]any); isObject {
			older, _ := below[key].(map[string]any)
			value = overlaid(older, fields)
		}
		all[key] = value
	}
	return all
}

// UnmarshalYAML implements yaml.NodeUnmarshaler. Which keys are valid depends on whether the case has settings, so it reads both forms.
func (t *tenantSpec) UnmarshalYAML(node ast.Node) error {
	value, err := jsonValue(node)
	if err != nil {
		return err
	}
	current, err := config.WithoutRetired(value)
	if err != nil {
		return err
	}
	type withoutSettings tenantSpec
	var misfit error
	if reflect.DeepEqual(current, value) { // Only the node has the lines for an error.
		misfit = yaml.NodeToValue(node, (*withoutSettings)(t), yaml.Strict())
	} else {
		text, _ := json.Marshal(current) // It was read from JSON.
		misfit = yaml.UnmarshalWithOptions(text, (*withoutSettings)(t), yaml.Strict())
	}
	var own struct {
		Accounts accounts `yaml:"accounts"`
	}
	if err := yaml.NodeToValue(node, &own); err != nil {
		return err
	}
	t.changes, _ = current.(map[string]any)
	delete(t.changes, "accounts")
	t.Accounts, t.misfit = own.Accounts, misfit
	return nil
}

// accounts are those of a tenant, by name.
type accounts map[string]accountSpec

// UnmarshalYAML implements yaml.NodeUnmarshaler. It rejects unknown keys.
func (a *accounts) UnmarshalYAML(node ast.Node) error {
	return yaml.NodeToValue(node, (*map[string]accountSpec)(a), yaml.Strict())
}
