package config

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/sdk/secret"
)

// counterpartKeys are the node's settings that hold the URLs of counterparts. The OIDC issuer, the mail server and the webhook of
// operations.notify need TLS without exception, and their own code checks that.
var counterpartKeys = []string{
	"backup.store", "callbacks.url", "exporters", "hub.peers", "operations.store", "operations.standby", "tracing.endpoint",
}

// validatePlaintext rejects the node's own counterparts without TLS.
func (l *Loaded) validatePlaintext(refuse func(key, format string, args ...any)) {
	for _, key := range counterpartKeys {
		leaves := Document{l.values[key]}.leaves(Kinds{})
		for _, path := range slices.Sorted(maps.Keys(leaves)) {
			if problem := l.lackOfTLS(leaves[path].value, true); problem != "" {
				refuse(key, "%s", problem)
			}
		}
	}
	for i, exporter := range l.Exporters {
		brokers, _ := exporter["brokers"].([]any)
		for _, broker := range brokers {
			if problem := l.lackOfTLS(fmt.Sprint("kafka://", broker), true); problem != "" && exporter["tls"] == nil {
				refuse("exporters", "entry %d %s", i+1, problem)
			}
		}
	}
}

// findPlaintext returns an error for each of a tenant's URLs without TLS. The kinds of rails and account systems declare their keys
// only to the server, so any of their values counts that has the form of such a URL.
func (l *Loaded) findPlaintext(tenant any) (wrong []error) {
	leaves := Document{tenant}.leaves(Kinds{})
	for _, path := range slices.Sorted(maps.Keys(leaves)) {
		if found := leaves[path]; found.class == classURL || found.of == nil {
			if problem := l.lackOfTLS(found.value, !l.applied); problem != "" { // Applied settings have their secrets resolved.
				wrong = append(wrong, fmt.Errorf("%s %s", path, problem))
			}
		}
	}
	return wrong
}

// nextURL begins a further URL in a list with commas.
var nextURL = regexp.MustCompile(`,\s*(https?://)`)

// lackOfTLS returns the lines to change if a value is a URL without TLS, unless its hosts are on loopback or in connectors.plaintextHosts.
func (l *Loaded) lackOfTLS(value string, isAsWritten bool) string {
	resolved, err := secret.Resolve(context.Background(), l.Connectors.SecretSource(), value, nil)
	if err != nil { // A process that lacks the secret cannot call the address.
		return ""
	}
	for address := range strings.SplitSeq(nextURL.ReplaceAllString(resolved, "\n$1"), "\n") {
		for _, host := range PlaintextHosts(address) {
			if slices.ContainsFunc(l.Connectors.PlaintextHosts, func(listed string) bool { return strings.EqualFold(listed, host) }) {
				continue
			}
			if !isAsWritten || resolved != value {
				host = "HOST"
			}
			fix := fmt.Sprintf("or add connectors: {plaintextHosts: [%q]} on each node if that host has no TLS", host)
			switch {
			case strings.HasPrefix(address, "postgres"):
				return "has no sslmode, so it may connect without TLS: add sslmode=verify-full to its query, or sslmode=disable if it has no TLS"
			case strings.HasPrefix(address, "kafka"):
				return "is not encrypted: add tls: {}, " + fix
			}
			return "is not encrypted: write https://, " + fix
		}
	}
	return ""
}

// postgresURL finds the hosts and the query. Package url rejects a list of hosts.
var postgresURL = regexp.MustCompile(`^postgres(?:ql)?://(?:[^?]*@)?([^/?]*)[^?]*\??(.*)$`)

// PlaintextHosts returns the other machines that a URL may reach without TLS. PostgreSQL's URL states that itself if it has an sslmode.
// The form kafka://HOST:PORT stands for a broker without TLS.
func PlaintextHosts(address string) (hosts []string) {
	if parts := postgresURL.FindStringSubmatch(address); parts != nil {
		query, _ := url.ParseQuery(parts[2]) // The driver rejects a malformed one.
		if query.Get("sslmode") != "" {
			return nil
		}
		for server := range strings.SplitSeq(cmp.Or(query.Get("host"), parts[1]), ",") {
			hosts = append(hosts, PlaintextHosts("http://"+server)...) // The folder of a socket gives no host.
		}
		return hosts
	}
	switch u, err := url.Parse(address); {
	case err != nil: // The part that would call it rejects it.
	case u.Scheme == "s3":
		return PlaintextHosts(u.Query().Get("endpoint"))
	case (u.Scheme == "http" || u.Scheme == "kafka") && u.Hostname() != "" && !isLoopback(u.Hostname()):
		return []string{u.Hostname()}
	}
	return nil
}

// SecretSource returns the source of {{secrets.NAME}}.
func (c Connectors) SecretSource() secret.Provider {
	if c.Secrets != "" {
		return secret.Folder(c.Secrets)
	}
	return secret.Env(EnvSecrets)
}
