package config

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/payhub/payhub/internal/upgrade"
)

// readable are the settings and the retired keys, which the file and the environment may still have.
var readable = func() []Setting {
	all := slices.Clone(settings)
	for _, r := range upgrade.RetiredSettings {
		all = append(all, Setting{Key: r.Key, kind: text})
	}
	return all
}()

func findRetired(key string) (upgrade.RetiredSetting, bool) {
	i := slices.IndexFunc(upgrade.RetiredSettings, func(r upgrade.RetiredSetting) bool { return r.Key == key })
	if i < 0 {
		return upgrade.RetiredSetting{}, false
	}
	return upgrade.RetiredSettings[i], true
}

// withoutRetired returns a copy without the tenants' retired keys. outdated has the tenants in which one has another value.
func (d Document) withoutRetired() (current []any, outdated map[string]error) {
	current, outdated = slices.Clone(d), map[string]error{}
	for i, entry := range d {
		var err error
		if current[i], err = WithoutRetired(entry); err != nil {
			outdated[idOf(entry)] = err
		}
	}
	return current, outdated
}

// WithoutRetired returns a copy of one tenant's settings without the retired keys. The error says what has changed for those whose value
// is not the one that remains.
func WithoutRetired(tenant any) (_ any, outdated error) {
	for _, r := range upgrade.RetiredTenantSettings {
		tenant = withoutKey(tenant, r.Key, func(value any) { outdated = errors.Join(outdated, r.Check(value)) })
	}
	return tenant, outdated
}

// withoutKey copies what leads to a key, and calls removed for each value that it had.
func withoutKey(settings any, key string, removed func(value any)) any {
	switch settings := settings.(type) {
	case []any:
		list := make([]any, len(settings))
		for i, item := range settings {
			list[i] = withoutKey(item, key, removed)
		}
		return list
	case map[string]any:
		first, rest, isNested := strings.Cut(key, ".")
		object := maps.Clone(settings)
		for name, value := range settings {
			switch {
			case !strings.EqualFold(name, first): // The decoder ignores the case too.
			case isNested:
				object[name] = withoutKey(value, rest, removed)
			default:
				delete(object, name)
				removed(value)
			}
		}
		return object
	}
	return settings
}

// isRetiredInTenant reports whether a path of keys, from a tenant's entry on, is retired.
func isRetiredInTenant(path string) bool {
	return slices.ContainsFunc(upgrade.RetiredTenantSettings, func(r upgrade.RetiredSetting) bool { return strings.EqualFold(r.Key, path) })
}

func outdatedError(origin string, outdated map[string]error) error {
	var wrong []error
	for _, id := range slices.Sorted(maps.Keys(outdated)) {
		wrong = append(wrong, fmt.Errorf("%s: tenant %q: %w", origin, id, outdated[id]))
	}
	return errors.Join(wrong...)
}
