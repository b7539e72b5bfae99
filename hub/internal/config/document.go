package config

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
)

const (
	keyTenants = "hub.tenants"
	keyRoles   = "gateway.security.roles"
)

// Document is the value of hub.tenants as it was written, with references in place of secrets. It is what `payhub config apply` replaces.
type Document []any

// ParseDocument reads hub.tenants from the text of a configuration file, and lists the file's other settings.
func ParseDocument(name string, text []byte) (d Document, others []string, err error) {
	found, wrong := parseFile(name, text)
	for _, v := range found {
		if v.setting.Key != keyTenants {
			others = append(others, v.setting.Key)
			continue
		}
		converted, err := v.convert()
		d, _ = converted.([]any)
		wrong = append(wrong, err)
	}
	if err := errors.Join(wrong...); err != nil {
		return nil, nil, err
	}
	if len(d) == 0 {
		return nil, nil, fmt.Errorf("%s has no tenant in hub.tenants", name)
	}
	if _, outdated := d.withoutRetired(); len(outdated) > 0 {
		return nil, nil, outdatedError(name, outdated)
	}
	if _, err := json.Marshal(d); err != nil {
		return nil, nil, fmt.Errorf("%s: hub.tenants: %w", name, err)
	}
	return d, others, nil
}

// DecodeDocument is the inverse of Document.String. It applies no rule of ParseDocument, which may be stricter than when it was stored.
func DecodeDocument(text string) (Document, error) {
	found, wrong := parseFile("the stored settings", []byte(text))
	if len(found) != 1 {
		return nil, errors.Join(append(wrong, errors.New("the stored settings are not one list of tenants"))...)
	}
	converted, err := found[0].convert()
	d, _ := converted.([]any)
	return d, err
}

// String returns the document as a configuration file, in canonical JSON.
func (d Document) String() string {
	text, _ := json.Marshal(map[string]any{"hub": map[string]any{"tenants": d}}) // ParseDocument has tried it
	return string(text)
}

// HasTenant reports whether the document has an entry with an id.
func (d Document) HasTenant(id string) bool {
	return slices.ContainsFunc(d, func(entry any) bool { return idOf(entry) == id })
}

// Document returns the tenants' settings.
func (l *Loaded) Document() Document {
	d, _ := l.values[keyTenants].([]any)
	return d
}

// IsApplied reports whether the tenants are those of a document, and not those of the file.
func (l *Loaded) IsApplied() bool { return l.applied }

// WithDocument returns a validated copy of the configuration that has other tenants.
func (l *Loaded) WithDocument(d Document) (*Loaded, error) {
	next := *l
	next.Config, next.values, next.origin, next.applied = Config{}, maps.Clone(l.values), maps.Clone(l.origin), true
	next.values[keyTenants], next.origin[keyTenants] = []any(d), "config apply"
	if err := next.decode(); err != nil {
		return nil, err
	}
	return &next, next.validate()
}

// WithBindingsOf returns a copy that has the keys from another document which a node reloads from its file.
func (d Document) WithBindingsOf(other Document) Document {
	isBinding := func(key string, _ any) bool {
		return slices.Contains([]string{"flows", "hooks", "fees", "checks"}, strings.ToLower(key))
	}
	merged := slices.Clone(d)
	for _, entry := range other {
		i := slices.IndexFunc(d, func(own any) bool { return idOf(own) == idOf(entry) })
		if i < 0 {
			continue
		}
		tenant := maps.Clone(d[i].(map[string]any)) // toNamed has made every entry an object
		maps.DeleteFunc(tenant, isBinding)
		for key, value := range entry.(map[string]any) {
			if isBinding(key, value) {
				tenant[key] = value
			}
		}
		merged[i] = tenant
	}
	return merged
}
