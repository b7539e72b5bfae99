package config

import (
	"maps"
	"reflect"
	"slices"
)

// builtInAccountSystems are the kinds whose keys are the fields of AccountSystem.
var builtInAccountSystems = []string{"ledger", "fineract", "blnk", "http"}

// customAccountSystem is a decode hook that keeps only the kind of an account system that is not built in. The kind validates the rest.
func (l *Loaded) customAccountSystem(_, to reflect.Type, data any) (any, error) {
	settings, _ := data.(map[string]any)
	kind, _ := settings["kind"].(string)
	if to != reflect.TypeFor[AccountSystem]() || kind == "" || slices.Contains(builtInAccountSystems, kind) {
		return data, nil
	}
	return map[string]any{"kind": kind}, nil
}

// AccountSystemSettings returns the keys of a tenant's accountSystem other than kind, as they were written.
func (l *Loaded) AccountSystemSettings(tenant string) map[string]any {
	entries, _ := l.values["hub.tenants"].([]any)
	i := slices.IndexFunc(l.Hub.Tenants, func(t Tenant) bool { return t.ID == tenant })
	if i < 0 || i >= len(entries) {
		return nil
	}
	entry, _ := entries[i].(map[string]any)
	settings, _ := entry["accountSystem"].(map[string]any)
	settings = maps.Clone(settings)
	delete(settings, "kind")
	return settings
}

// accountSystemKinds returns the built-in kinds, then those of a custom binary.
func (l *Loaded) accountSystemKinds() []string {
	kinds := slices.Clone(builtInAccountSystems)
	for _, kind := range l.accountSystems {
		if !slices.Contains(kinds, kind) {
			kinds = append(kinds, kind)
		}
	}
	return kinds
}
