// Package validator judges the tenants' settings for a node's start, config apply, lint --settings and scenarios. All four load them
// through package config, which calls it. It reads no secret and no file, and calls nobody, so its verdict is the same on every machine.
// A node then opens the clients of the tenants' counterparts, which can still fail for an address, a credential or a key file.
package validator

import (
	"errors"
	"fmt"
	"maps"
	"net/url"
	"reflect"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/sdk/secret"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/connect"
	"github.com/payhub/payhub/hub/internal/connect/rails"
	"github.com/payhub/payhub/hub/internal/dev/devrail"
	"github.com/payhub/payhub/hub/internal/dev/sandbox"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/orders/starts"
	"github.com/payhub/payhub/hub/internal/rules/velocity"
)

// Tenants returns what is wrong with hub.tenants. kinds are those of the binary.
func Tenants(c *config.Loaded, kinds config.Kinds) error {
	all := slices.Clone(c.Hub.Tenants)
	if err := tenant.CheckCount(len(all), 0); err != nil && !c.IsApplied() {
		return fmt.Errorf("%w. If an earlier release has applied them with payhub config apply, shorten only the file", err)
	}
	if c.HasSimulators() {
		sandbox.AddRail(c, all)
	}
	_, err := tenant.New(all...)
	wrong := []error{err}
	for i, t := range c.Hub.Tenants {
		for _, err := range slices.Concat(checkAgainstNode(c, t), checkAccountSystem(c, t, kinds), checkRails(c, i, kinds)) {
			wrong = append(wrong, fmt.Errorf("tenant %q: %w", t.ID, err))
		}
		if _, err := connect.DirectoryOf(t.Directory); err != nil {
			wrong = append(wrong, fmt.Errorf("tenant %q: directory: %w", t.ID, err))
		}
	}
	_, err = velocity.ReadLimits(nil, all, c.Engine.Idempotency.Retention)
	wrong = append(wrong, err)
	_, err = starts.NewGrants(all, c.Engine.Idempotency.Retention)
	return errors.Join(append(wrong, err)...)
}

// checkAgainstNode finds the settings of a tenant that need one of the node.
func checkAgainstNode(c *config.Loaded, t tenant.Tenant) (wrong []error) {
	reject := func(format string, args ...any) { wrong = append(wrong, fmt.Errorf(format, args...)) }
	if len(t.Clients) > 0 && c.Gateway.Security.Mode == "none" {
		reject("it has clients, and gateway.security.mode none requires no certificate: set it to mtls, or remove them")
	}
	if t.Scheme != tenant.SchemeMojaloop {
		return wrong
	}
	m := t.Mojaloop
	isSimulated := c.HasSimulators() && m.Hub == ""
	if !isSimulated && !isAddress(m.Hub) {
		reject("mojaloop.hub is %q: must be the scheme's address, such as https://hub.example", m.Hub)
	}
	if !isSimulated && c.Scheme.Listen == "" {
		reject("scheme.listen is empty, and the tenant is reached by its scheme there: name an address")
	}
	if isSimulated && c.Scheme.Security.CA != "" {
		reject("scheme.security.ca is set, and the simulated scheme has no certificate: leave it out, or name mojaloop.hub")
	}
	if m.Passwords != "" && !isAddress(m.Passwords) {
		reject("mojaloop.passwords is not an address such as https://bank.example/passwords")
	}
	if m.Passwords != "" && c.Connectors.Webhook.Key == "" {
		reject("connectors.webhook.key is empty, and one-time passwords are posted to a webhook: set it (openssl rand -hex 32 makes one)")
	}
	return wrong
}

func isAddress(text string) bool {
	u, err := url.Parse(text)
	return err == nil && u.Host != ""
}

func checkAccountSystem(c *config.Loaded, t tenant.Tenant, kinds config.Kinds) []error {
	kind := t.SystemKind()
	if slices.Contains(tenant.BuiltInSystems, kind) { // The configuration has decoded its keys.
		return nil
	}
	of, isKnown := kinds.AccountSystems[kind]
	if !isKnown {
		custom := slices.DeleteFunc(names(kinds.AccountSystems), func(name string) bool { return slices.Contains(tenant.BuiltInSystems, name) })
		return []error{fmt.Errorf("accountSystem.kind is %q: must be %s", kind, strings.Join(slices.Concat(tenant.BuiltInSystems, custom), ", "))}
	}
	keys, err := c.AccountSystemSettings(t)
	if err == nil {
		err = checkKeys(keys, of)
	}
	if err != nil {
		return []error{fmt.Errorf("accountSystem: %w", err)}
	}
	return nil
}

// checkRails checks those of the tenant at an index.
func checkRails(c *config.Loaded, index int, kinds config.Kinds) (wrong []error) {
	for i, r := range c.Hub.Tenants[index].Rails {
		err := rails.Configure(&places.Configured{}, r)
		switch of, isKnown := kinds.Rails[r.Kind]; {
		case err != nil, r.Kind == "", c.HasSimulators() && devrail.Open(r.Kind, nil) != nil:
		case isKnown:
			err = checkKeys(c.RailSettings(index, i), of)
		case c.HasRole("hub") || c.HasRole("connectors"): // Any other node opens no rail, so it may run a binary without the kind.
			err = fmt.Errorf("the kind %q is unknown (this binary has %q)", r.Kind, names(kinds.Rails))
		}
		if err != nil {
			wrong = append(wrong, fmt.Errorf("rail %s: %w", r.ID, err))
		}
	}
	return wrong
}

func names(kinds map[string]reflect.Type) []string { return slices.Sorted(maps.Keys(kinds)) }

// checkKeys rejects the keys that a kind's type lacks, and values of the wrong form.
func checkKeys(keys map[string]any, of reflect.Type) error {
	known, _ := withoutSecrets(keys).(map[string]any)
	return config.Object(known, reflect.New(of).Interface())
}

// withoutSecrets returns a copy with nil for each value that refers to a secret, because its form is not known without that secret.
func withoutSecrets(value any) any {
	switch value := value.(type) {
	case map[string]any:
		object := map[string]any{}
		for key, member := range value {
			object[key] = withoutSecrets(member)
		}
		return object
	case []any:
		list := make([]any, len(value))
		for i, item := range value {
			list[i] = withoutSecrets(item)
		}
		return list
	case string:
		if secret.Refers(value) {
			return nil
		}
	}
	return value
}
