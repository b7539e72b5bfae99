package config

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/sdk/secret"
	"github.com/payhub/payhub/hub/internal/config/tenant"
)

// The values of the struct tag `setting`, which declares what a field of a tenant's settings holds. A tag covers all fields below it
// that have none. A text or a number that no tag covers counts as a secret.
const (
	classPublic = "public"
	classSecret = "secret"
	// classUser is the public half of a credential, such as a user name or a client id. It may be written as a secret too.
	classUser = "user"
	// classURL is public, apart from its credentials and its query.
	classURL = "url"
	// classHost is the public host:port of a counterpart that has no URL.
	classHost = "host"
	// classFile is public, and may differ between nodes.
	classFile = "file"
)

// Kinds has the struct types into which a binary decodes the settings of its account systems and rails, by their kind.
type Kinds struct{ AccountSystems, Rails map[string]reflect.Type }

// declaration is what the types say about a part of a document. The zero value stands for a key that no field has.
type declaration struct {
	of    reflect.Type
	class string
	// keys lead to the part from a tenant's entry, each with a dot before it. The items of a list have none.
	keys string
}

// member returns the declaration of one key of an object.
func (k Kinds) member(parent declaration, object map[string]any, key string) declaration {
	keys := parent.keys + "." + key
	if isRetiredInTenant(keys[1:]) {
		return declaration{of: reflect.TypeFor[string](), class: classPublic, keys: keys}
	}
	kind, _ := object["kind"].(string)
	switch {
	case kind == "" || key == "kind":
	case parent.of == reflect.TypeFor[tenant.Rail]() && kind != "http" && !isCommonRailKey(key):
		parent = declaration{of: k.Rails[kind]}
	case parent.of == reflect.TypeFor[tenant.AccountSystem]() && !slices.Contains(tenant.BuiltInSystems, kind):
		parent = declaration{of: k.AccountSystems[kind]}
	}
	member := parent.field(key)
	member.keys = keys
	return member
}

func (d declaration) field(key string) declaration {
	if d = d.element(); d.of == nil || d.of.Kind() == reflect.Interface {
		return d
	}
	if d.of.Kind() == reflect.Map {
		return declaration{of: d.of.Elem(), class: d.class}.element()
	}
	if d.of.Kind() != reflect.Struct {
		return declaration{}
	}
	var remaining declaration
	for i := range d.of.NumField() {
		f := d.of.Field(i)
		name, option, _ := strings.Cut(f.Tag.Get("koanf"), ",")
		own := declaration{of: f.Type, class: cmp.Or(f.Tag.Get("setting"), d.class)}
		switch {
		case option == "remain":
			remaining = own.field(key)
		case option == "squash" && own.field(key).of != nil:
			return own.field(key)
		case strings.EqualFold(cmp.Or(name, f.Name), key):
			return own.element()
		}
	}
	return remaining
}

// element skips pointers and lists.
func (d declaration) element() declaration {
	for d.of != nil && (d.of.Kind() == reflect.Pointer || d.of.Kind() == reflect.Slice) {
		d.of = d.of.Elem()
	}
	return d
}

// needsNoTag reports whether a type cannot hold a secret.
func needsNoTag(t reflect.Type) bool {
	return t.Kind() == reflect.Bool || t == reflect.TypeFor[time.Duration]()
}

// CheckSecrets rejects each value that may be a secret and is not a reference, because a document reaches the log, its backups and its
// exporters. The errors quote no value.
func (d Document) CheckSecrets(kinds Kinds) error {
	var wrong []error
	leaves := d.leaves(kinds)
	for _, path := range slices.Sorted(maps.Keys(leaves)) {
		if risk := leaves[path].risk(); risk != "" {
			wrong = append(wrong, fmt.Errorf("%s %s", path, risk))
		}
	}
	return errors.Join(wrong...)
}

// risk says why a value must be neither stored nor shown. It is empty if the value may be.
func (l leaf) risk() string {
	const fix = `write "{{secrets.NAME}}" in its place`
	literal := withoutReferences(l.value)
	switch {
	case literal == "" || literal == anyReference:
		return ""
	case l.of == nil:
		return "is not a setting of this binary: check its spelling, and the kind of its account system or rail"
	case l.class == classSecret:
		return "holds a secret: " + fix
	case l.class == classURL && !isPublicURL(literal):
		return "may hold a secret: it must be a URL; for its password and each value of its query, " + fix
	case l.class == classURL, l.class == classPublic, l.class == classUser, l.class == classHost, l.class == classFile, needsNoTag(l.of):
		return ""
	}
	return "is not declared public: " + fix + `, or tag its field with setting:"public"`
}

// anyReference stands for any {{secrets.NAME}}.
const anyReference = "<reference>"

func withoutReferences(value string) string {
	same := secret.Func(func(context.Context, string) (string, error) { return anyReference, nil })
	literal, _ := secret.Resolve(context.Background(), same, value, nil) // this provider never fails
	return literal
}

// publicParameters are the options of a PostgreSQL connection that hold no secret.
var publicParameters = []string{
	"application_name", "connect_timeout", "dbname", "host", "port", "search_path", "sslcert", "sslkey", "sslmode", "sslrootcert",
	"target_session_attrs", "user",
}

// urlParts finds the scheme, the user, the password and the query. Package url rejects a list of hosts, and misreads a password with a
// slash that was not escaped.
var urlParts = regexp.MustCompile(`^(?:(\w+)://|` + anyReference + `)(?:([^:/?]*)(?::(.*))?@)?[^?\s]*(?:\?(.*))?$`)

func isPublicURL(text string) bool {
	parts := urlParts.FindStringSubmatch(text)
	if parts == nil {
		return false
	}
	scheme, user, password := parts[1], parts[2], parts[3]
	if password == "" && !strings.HasPrefix(scheme, "postgres") { // a web address has its token in the place of the user
		password = user
	}
	query, err := url.ParseQuery(parts[4])
	candidates := []string{password}
	for name, values := range query {
		if !slices.Contains(publicParameters, name) {
			candidates = append(candidates, values...)
		}
	}
	isLiteral := func(value string) bool { return value != "" && value != anyReference }
	return err == nil && !slices.ContainsFunc(candidates, isLiteral)
}
