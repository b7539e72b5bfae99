package config

import (
	"errors"
	"fmt"
	"maps"
	"net/url"
	"reflect"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/sdk/secret"
	"github.com/payhub/payhub/hub/internal/config/tenant"
)

// takesSecret reports whether a secret belongs in a field. The code that reads any other field may quote its value, whole or in part.
func (d declaration) takesSecret() bool {
	switch d.class {
	case classPublic, classHost, classFile:
		return false
	case "":
		return d.of == nil || !needsNoTag(d.of)
	}
	return true
}

// CheckReferences rejects each reference in a field where no secret belongs.
func (d Document) CheckReferences(kinds Kinds) error {
	var wrong []error
	leaves := d.leaves(kinds)
	for _, path := range slices.Sorted(maps.Keys(leaves)) {
		if l := leaves[path]; secret.Refers(l.value) && !l.takesSecret() {
			wrong = append(wrong, fmt.Errorf("%s is not a secret: write its value", path))
		}
	}
	return errors.Join(wrong...)
}

// WithoutQuotableSecrets returns a copy in which each reference whose value an error might quote is the plain text <secrets.NAME>, and
// lists those texts. resolve returns a text with its references replaced.
func (d Document) WithoutQuotableSecrets(kinds Kinds, resolve func(string) string) (_ Document, replaced []string) {
	disarm := strings.NewReplacer("{", "", "}", "")
	var walk func(v any, declared declaration) any
	walk = func(v any, declared declaration) any {
		switch v := v.(type) {
		case map[string]any:
			object := map[string]any{}
			for key, item := range v {
				object[key] = walk(item, kinds.member(declared, v, key))
			}
			return object
		case []any:
			list := make([]any, len(v))
			for i, item := range v {
				list[i] = walk(item, declared)
			}
			return list
		case string:
			if secret.Refers(v) && (!declared.takesSecret() || declared.class == classURL && !isWellFormed(resolve(v))) {
				replaced = append(replaced, "<"+disarm.Replace(v)+">")
				return replaced[len(replaced)-1]
			}
		}
		return v
	}
	copied := walk([]any(d), declaration{of: reflect.TypeFor[tenant.Tenant]()}).([]any)
	slices.Sort(replaced)
	return copied, slices.Compact(replaced)
}

// isWellFormed reports whether a URL can be parsed. The error of a parser quotes the part that it could not read.
func isWellFormed(address string) bool {
	u, err := url.Parse(address)
	return err == nil && u.Host != ""
}
