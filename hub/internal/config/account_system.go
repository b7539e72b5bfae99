package config

import (
	"reflect"
	"slices"
	"strings"

	"github.com/go-viper/mapstructure/v2"

	"github.com/payhub/payhub/hub/internal/config/tenant"
)

// customAccountSystem is a decode hook that keeps only the kind of an account system that is not built in. The kind validates the rest.
func (l *Loaded) customAccountSystem(_, to reflect.Type, data any) (any, error) {
	settings, _ := data.(map[string]any)
	kind, _ := settings["kind"].(string)
	if to != reflect.TypeFor[tenant.AccountSystem]() || kind == "" || slices.Contains(tenant.BuiltInSystems, kind) {
		return data, nil
	}
	return map[string]any{"kind": kind}, nil
}

// AccountSystemSettings returns the keys of a tenant's accountSystem other than kind. Those of a built-in kind come from the decoded
// struct, because the configuration accepts them in any letter case.
func (l *Loaded) AccountSystemSettings(t tenant.Tenant) (settings map[string]any, err error) {
	var source any = t.AccountSystem
	if kind := t.AccountSystem.Kind; kind != "" && !slices.Contains(tenant.BuiltInSystems, kind) {
		entries, _ := l.values["hub.tenants"].([]any)
		entry, _ := entries[slices.Index(l.TenantIDs(), t.ID)].(map[string]any)
		for key, value := range entry {
			if strings.EqualFold(key, "accountSystem") {
				source = value
			}
		}
	}
	decoder, err := mapstructure.NewDecoder(&mapstructure.DecoderConfig{Result: &settings, TagName: "koanf"})
	if err == nil {
		err = decoder.Decode(source)
	}
	delete(settings, "kind")
	return settings, err
}
