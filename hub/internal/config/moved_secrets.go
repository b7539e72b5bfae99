package config

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/sdk/secret"
)

// MovedSecrets describes each secret of a document that the next one gives to a counterpart with another host. It resolves none.
func (d Document) MovedSecrets(next Document, kinds Kinds) (moved []string) {
	before, after := d.hostsBySecret(kinds), next.hostsBySecret(kinds)
	for name, hosts := range after {
		for _, host := range hosts {
			if known, wasUsed := before[name]; wasUsed && !slices.Contains(known, host) {
				moved = append(moved, fmt.Sprintf("the secret %s would be used with %s", name, host))
			}
		}
	}
	slices.Sort(moved)
	return slices.Compact(moved)
}

// hostsBySecret returns, for the name of each secret, the hosts of all counterparts whose settings refer to it.
func (d Document) hostsBySecret(kinds Kinds) map[string][]string {
	all := map[string][]string{}
	for _, counterpart := range d.counterparts() {
		var hosts, names []string
		note := secret.Func(func(_ context.Context, name string) (string, error) {
			names = append(names, name)
			return "", nil
		})
		for _, l := range counterpart.leaves(kinds) {
			if l.value != "" && (l.class == classURL || l.class == classHost) {
				hosts = append(hosts, hostAsWritten(l.value))
			}
			_, _ = secret.Resolve(context.Background(), note, l.value, nil) // This provider never fails.
		}
		for _, name := range names {
			all[name] = append(all[name], hosts...)
		}
	}
	return all
}

// counterparts splits a document into one for each key of a tenant, such as mojaloop, and for each entry of a list, such as a rail.
func (d Document) counterparts() (parts []Document) {
	for _, entry := range d {
		tenant, _ := entry.(map[string]any)
		for key, value := range tenant {
			items, isList := value.([]any)
			if !isList {
				items = []any{value}
			}
			for _, item := range items {
				parts = append(parts, Document{map[string]any{key: item}})
			}
		}
	}
	return parts
}

// authority finds the host and port of a URL that may have references, which package url rejects.
var authority = regexp.MustCompile(`^(?:\w+://)?(?:[^/?#]*@)?([^/?#]*)`)

// hostParameter is where the URL of a PostgreSQL database may override its host.
var hostParameter = regexp.MustCompile(`[?&]host=([^&]*)`)

func hostAsWritten(address string) string {
	host := authority.FindStringSubmatch(address)[1]
	for _, override := range hostParameter.FindAllStringSubmatch(address, -1) {
		host += "," + override[1]
	}
	return strings.TrimPrefix(host, ",")
}
