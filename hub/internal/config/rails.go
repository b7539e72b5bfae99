package config

import (
	"maps"
	"net/url"
	"reflect"
	"slices"
	"strings"

	"github.com/payhub/payhub/hub/internal/config/tenant"
)

// isCommonRailKey reports whether the hub reads a key for every kind of rail.
func isCommonRailKey(key string) bool {
	common := []string{"id", "kind", "pollevery", "maxpending", "incomingkeys", "references", "lowbalance", "statementrows"}
	return slices.Contains(common, strings.ToLower(key))
}

// customRail is a decode hook that keeps only the common keys of a rail whose kind is not built in. The kind validates the rest.
func customRail(_, to reflect.Type, data any) (any, error) {
	settings, _ := data.(map[string]any)
	kind, _ := settings["kind"].(string)
	if to != reflect.TypeFor[tenant.Rail]() || kind == "" || kind == "http" {
		return data, nil
	}
	common := maps.Clone(settings)
	maps.DeleteFunc(common, func(key string, _ any) bool { return !isCommonRailKey(key) })
	return common, nil
}

// RailSettings returns the keys of a rail that belong to its kind. index and rail are positions in hub.tenants and its rails.
func (l *Loaded) RailSettings(index, rail int) map[string]any {
	tenants, _ := l.values["hub.tenants"].([]any)
	entry, _ := tenants[index].(map[string]any)
	for key, value := range entry {
		rails, _ := value.([]any)
		if !strings.EqualFold(key, "rails") || rail >= len(rails) {
			continue
		}
		settings, _ := rails[rail].(map[string]any)
		settings = maps.Clone(settings)
		maps.DeleteFunc(settings, func(key string, _ any) bool { return isCommonRailKey(key) || isRetiredInTenant("rails."+key) })
		return settings
	}
	return nil
}

func (l *Loaded) validateCallbackURL(refuse func(key, format string, args ...any)) {
	if address := l.Callbacks.URL; address != "" {
		u, err := url.Parse(address)
		isWeb := err == nil && u.Host != "" && (u.Scheme == "http" || u.Scheme == "https")
		if !isWeb || strings.ContainsAny(address, "?#") {
			refuse("callbacks.url", "is not an address such as https://hub.bank.example, without a query") // it may hold a password
		}
	}
}
