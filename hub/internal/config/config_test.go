package config

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/pflag"

	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/internal/platform/mask"
)

// load reads a configuration from the text of a file, variables and flags.
func load(t *testing.T, file string, environ, args []string) (*Loaded, error) {
	t.Helper()
	s := Sources{Environ: environ, Flags: pflag.NewFlagSet("test", pflag.ContinueOnError)}
	if file != "" {
		s.File = filepath.Join(t.TempDir(), "payhub.yaml")
		if err := os.WriteFile(s.File, []byte(file), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	AddFlags(s.Flags)
	if err := s.Flags.Parse(args); err != nil {
		t.Fatal(err)
	}
	return Load(s)
}

func TestStandardValuesAreThoseOfTheSurface(t *testing.T) {
	c, err := load(t, "", nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	want := Config{
		Engine: Engine{
			Data: "./payhub-data", ClusterSize: 1, Partitions: 1, ReplicationFactor: 1, InitialContactPoints: []string{},
			ClusterID: "payhub", Heartbeat: 300 * time.Millisecond, Disk: Disk{256},
			Flush: Every{time.Second}, Snapshot: Every{5 * time.Minute}, Idempotency: Kept{90 * 24 * time.Hour},
		},
		GRPC: Listener{"127.0.0.1:26500"}, HTTP: Listener{"127.0.0.1:8080"}, Management: Listener{"127.0.0.1:9600"},
		Node: Peer{Listen: "127.0.0.1:26501"}, Gossip: Gossip{Listen: "127.0.0.1:26502", Keys: []string{}},
		Scheme: Scheme{Security: SchemeSecurity{Names: []string{}}},
		Gateway: Gateway{Security{Mode: "none", Engine: []string{}, Hosts: []string{}, Roles: []RoleBinding{}, OIDC: OIDC{
			UsernameClaim: "preferred_username", GroupsClaim: "groups", Scopes: []string{"openid", "profile"}, IdleTimeout: 15 * time.Minute, MaxAge: 12 * time.Hour,
		}}}, Connectors: Connectors{
			Clients: []string{}, PlaintextHosts: []string{}, Disabled: []string{}, Custom: []map[string]any{},
			HTTP: REST{Hosts: []string{}, Certificates: []HostCertificates{}},
		},
		Hub: Hub{
			Tenants: []tenant.Tenant{}, Peers: []map[string]any{}, JobWait: time.Second, MaxJobs: 32, StallTimeout: time.Hour,
		},
		Operations: Operations{
			Store: "sqlite", Source: "engine", Operators: []string{}, FourEyes: AllApprovals(), ApprovalTime: 24 * time.Hour,
			PreviousStore: "payhub-data/previous.db",
			Notify:        Notify{Operators: []string{}, Approvers: []string{}, OverdueAfter: 4 * time.Hour},
		},
		Log:    Log{"info", "text"},
		Backup: Backup{Recipients: []string{}, Archive: "none", ReverifyAfter: 24 * time.Hour},
		Roles:  []string{"engine", "gateway", "hub", "connectors"}, Exporters: []map[string]any{},
		Tracing: Tracing{Percent: 10},
		Mask:    Mask{"on", []string{}, mask.Patterns, ""},
	}
	if diff := cmp.Diff(want, c.Config); diff != "" {
		t.Error(diff)
	}
}

func TestFlagWinsOverEnvironmentOverFileOverDefault(t *testing.T) {
	const file = "engine:\n  data: of-file\n  nodeId: 0\n"
	env := []string{"PAYHUB_ENGINE_DATA=of-env"}
	for _, c := range []struct {
		file         string
		env, args    []string
		want, origin string
	}{
		{"", nil, nil, "./payhub-data", "default"},
		{file, nil, nil, "of-file", "payhub.yaml:2"},
		{file, env, nil, "of-env", "environment PAYHUB_ENGINE_DATA"},
		{file, env, []string{"--engine.data", "of-flag"}, "of-flag", "flag --engine.data"},
		{"", []string{"ZEEBE_BROKER_DATA_DIRECTORY=of-zeebe"}, nil, "of-zeebe", "environment ZEEBE_BROKER_DATA_DIRECTORY"},
		{file, append(env, "ZEEBE_BROKER_DATA_DIRECTORY=of-zeebe"), nil, "of-env", "environment PAYHUB_ENGINE_DATA"},
	} {
		loaded, err := load(t, c.file, c.env, c.args)
		if err != nil {
			t.Fatal(err)
		}
		origin := strings.TrimPrefix(loaded.origin["engine.data"], filepath.Dir(loaded.origin["engine.data"])+"/")
		if loaded.Engine.Data != c.want || origin != c.origin {
			t.Errorf("engine.data = %q from %q, want %q from %q", loaded.Engine.Data, origin, c.want, c.origin)
		}
	}
}

func TestListsAndObjectsAreYAMLTextInVariablesAndFlags(t *testing.T) {
	c, err := load(t, "", []string{"PAYHUB_ROLES=[engine, gateway]", "ZEEBE_BROKER_CLUSTER_INITIALCONTACTPOINTS=a:1, b:2"},
		[]string{"--exporters", "[{kind: file, dir: audit}]", "--http-listen", "127.0.0.1:0", "--grpc.listen=127.0.0.1:1"})
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff([]string{"engine", "gateway"}, c.Roles); diff != "" {
		t.Error(diff)
	}
	if diff := cmp.Diff([]map[string]any{{"kind": "file", "dir": "audit"}}, c.Exporters); diff != "" {
		t.Error(diff)
	}
	if diff := cmp.Diff([]string{"a:1", "b:2"}, c.Engine.InitialContactPoints); diff != "" {
		t.Error(diff)
	}
	if c.HTTP.Listen != "127.0.0.1:0" || c.GRPC.Listen != "127.0.0.1:1" {
		t.Errorf("listeners are %q and %q", c.HTTP.Listen, c.GRPC.Listen)
	}
}

func TestRefusedConfigurationsSayWhatWhereAndTheCure(t *testing.T) {
	for _, c := range []struct {
		name, file string
		env, args  []string
		want       []string
	}{
		{name: "unknown key", file: "engine:\n  nodeID: 1\n", want: []string{"payhub.yaml:2:3: unknown key engine.nodeID (the nearest is engine.nodeId)"}},
		{name: "unknown key at the top", file: "exporter: []\n", want: []string{"unknown key exporter (the nearest is exporters)"}},
		{name: "unknown variable", env: []string{"PAYHUB_ENGINE_NODEID=1"}, want: []string{"unknown variable PAYHUB_ENGINE_NODEID (the nearest is PAYHUB_ENGINE_NODE_ID)"}},
		{name: "every error at once", file: "a: 1\nroles: {}\n", want: []string{"unknown key a", "roles must be a list such as [a, b], not an object"}},
		{name: "not YAML", file: "engine: [", want: []string{"payhub.yaml is not YAML"}},
		{name: "a group that is a value", file: "engine: 5\n", want: []string{"engine must be an object"}},
		{name: "number", args: []string{"--engine.nodeId", "one"}, want: []string{`flag --engine.nodeId: engine.nodeId must be a whole number, not "one"`}},
		{name: "boolean", args: []string{"--backup.incremental", "daily"}, want: []string{`incremental must be true or false, not "daily"`}},
		{name: "duration", file: "engine: {flush: {interval: 5}}", want: []string{"payhub.yaml:1: engine.flush.interval must be a duration such as 500ms, 1s or 5m, not 5"}},
		{name: "list of objects", args: []string{"--exporters", "[kafka]"}, want: []string{"exporters must be a list of objects"}},
		{name: "certificates of a URL", args: []string{"--connectors.http.certificates", "[{host: 'https://api.example', ca: x}]"}, want: []string{`must be a name such as api.example`}},
		{name: "certificate without key", args: []string{"--connectors.http.certificates", "[{host: api.example, cert: x}]"}, want: []string{"only one of cert and key for api.example"}},
		{name: "host without files", args: []string{"--connectors.http.certificates", "[{host: api.example}]"}, want: []string{"names no file for api.example"}},
		{name: "limit below nothing", args: []string{"--connectors.http.limits.perSecond", "-1"}, want: []string{"connectors.http.limits.perSecond (from flag", "must not be negative"}},
		{name: "exporter without kind", args: []string{"--exporters", "[{dir: x}]"}, want: []string{"entry 1 has no kind"}},
		{name: "node id", args: []string{"--engine.nodeId", "3"}, want: []string{"engine.nodeId (from flag --engine.nodeId) is 3: nodes of a cluster of 1 are numbered 0 to 0"}},
		{name: "copies", args: []string{"--engine.replicationFactor", "3"}, want: []string{"a cluster of 1 nodes cannot have more replicas than nodes"}},
		{name: "partitions", args: []string{"--engine.partitions", "8192"}, want: []string{"must be at most 8191"}},
		{name: "role", args: []string{"--roles", "[broker]"}, want: []string{`roles (from flag --roles) is "broker": must be engine, gateway, hub, connectors`}},
		{name: "operations from a rumour", args: []string{"--operations.source", "rumour"}, want: []string{`operations.source`, `is "rumour": must be engine or kafka`}},
		{name: "operations kept for a moment", args: []string{"--operations.retention", "5m"}, want: []string{"operations.retention", "must be 0s, or at least 1h0m0s"}},
		{name: "file's standby", args: []string{"--operations.standby", "postgres://127.0.0.1/x"}, want: []string{`needs an operations.store`}},
		{name: "standby", args: []string{"--operations.standby", "host=x"}, want: []string{`operations.standby`, `must begin with postgres://`}},
		{name: "store", args: []string{"--operations.store", "mysql://me:geheim@x"}, want: []string{`is "mysql://me:********@x": must be sqlite`}},
		{name: "sqlite in a cluster", args: []string{"--engine.clusterSize", "3"}, want: []string{"a cluster needs postgres://… or none"}},
		{name: "address", args: []string{"--http-listen", "8080"}, want: []string{`http.listen (from flag --http-listen) is "8080": must be host:port`}},
		{name: "open without security", args: []string{"--http-listen", "0.0.0.0:8080"}, want: []string{"http.listen", "which others can reach, while gateway.security.mode is none"}},
		{name: "mtls without files", args: []string{"--gateway.security.mode", "mtls"}, want: []string{"needs gateway.security.cert, key and ca"}},
		{name: "open to whoever says to be the scheme", args: []string{"--scheme-listen", "0.0.0.0:4000"}, want: []string{"scheme.listen", "name scheme.security.cert, key and ca"}},
		{name: "a scheme without an authority", args: []string{"--scheme.security.cert", "a.pem", "--scheme.security.key", "a.key"}, want: []string{"scheme.security.cert", "all three files or none"}},
		{name: "names of certificates that nobody shows", args: []string{"--scheme.security.names", "[hub]"}, want: []string{"scheme.security.names", "no certificate is required"}},
		{name: "callbacks in the open", args: []string{"--callbacks-listen", ":8443"}, want: []string{"callbacks.listen", "name callbacks.security.cert and key"}},
		{name: "half a certificate for callbacks", args: []string{"--callbacks.security.key", "a.key"}, want: []string{"callbacks.security.cert", "belong together"}},
		{name: "half a certificate of the hub", args: []string{"--hub.gateway", "zeebe:26500", "--hub.security.cert", "a.pem"}, want: []string{"hub.security.cert", "belong together"}},
		{name: "security of no gateway", args: []string{"--hub.security.ca", "a.pem"}, want: []string{"hub.security.ca", "the gateway that hub.gateway names, which is empty"}},
		{
			name: "a node that joins without proof", args: []string{"--engine.initialContactPoints", "[n:26502]", "--node-listen", "0.0.0.0:1", "--gossip-listen", "0.0.0.0:1"},
			want: []string{"without TLS: name node.security", "gossip is not encrypted"},
		},
		{name: "half a certificate", args: []string{"--node.security.cert", "a.pem"}, want: []string{"name all three files or none"}},
		{name: "gossip key", args: []string{"--gossip.keys", "[geheim]"}, want: []string{"gossip.keys (from flag --gossip.keys) has an entry 1 that is not base64"}},
		{name: "open nodes", args: []string{
			"--engine.clusterSize", "3", "--operations.store", "none", "--node-listen", "0.0.0.0:1", "--gossip-listen", "0.0.0.0:2",
			"--gateway.security.mode", "oidc",
		}, want: []string{"without TLS: name node.security", "gossip is not encrypted"}},
		{name: "cluster id", args: []string{"--engine.clusterId", "a b"}, want: []string{"must be a name without blanks"}},
		{name: "backups go nowhere", args: []string{"--backup.interval", "1h"}, want: []string{"backup.interval (from flag --backup.interval)", "backup.store is empty"}},
		{name: "backups without a pause", args: []string{"--backup.store", "/b", "--backup.interval", "1ms"}, want: []string{"must be 0s, or at least 1s"}},
		{name: "backups kept for less than nothing", args: []string{"--backup.retention", "-1h"}, want: []string{"must not be negative"}},
		{name: "heartbeat", args: []string{"--engine.heartbeat", "1ms"}, want: []string{"must be at least 20ms"}},
		{name: "open by an empty host", args: []string{"--grpc-listen", ":26500"}, want: []string{"which others can reach"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, err := load(t, c.file, c.env, c.args)
			if err == nil {
				t.Fatal("it was accepted")
			}
			for _, w := range c.want {
				if !strings.Contains(err.Error(), w) {
					t.Errorf("%q is not in:\n%v", w, err)
				}
			}
			if strings.Contains(err.Error(), "geheim") {
				t.Errorf("the error shows a password: %v", err)
			}
		})
	}
}

func TestMissingFileIsAnError(t *testing.T) {
	_, err := Load(Sources{File: filepath.Join(t.TempDir(), "payhub.yaml")})
	if err == nil || !strings.Contains(err.Error(), "payhub.yaml cannot be read") {
		t.Errorf("the error is %v", err)
	}
}

func TestOpenListenersAreAcceptedWithSecurity(t *testing.T) {
	if _, err := load(t, "", nil, []string{
		"--http-listen", "0.0.0.0:8080", "--gateway.security.mode", "mtls",
		"--gateway.security.cert", "c", "--gateway.security.key", "k", "--gateway.security.ca", "a",
	}); err != nil {
		t.Error(err)
	}
}

func TestZeebeNamesAreWarnedAboutOnce(t *testing.T) {
	var warnings []string
	_, err := Load(Sources{
		Environ: []string{"ZEEBE_BROKER_CLUSTER_NODEID=0", "ZEEBE_BROKER_CLUSTER_CLUSTERSIZE=1", "ZEEBE_BROKER_THREADS_CPUTHREADCOUNT=2"},
		Warn:    func(text string) { warnings = append(warnings, text) },
	})
	if err != nil {
		t.Fatal(err)
	}
	want := []string{"environment has names of a Zeebe broker; accepted: ZEEBE_BROKER_CLUSTER_CLUSTERSIZE (now PAYHUB_ENGINE_CLUSTER_SIZE), " +
		"ZEEBE_BROKER_CLUSTER_NODEID (now PAYHUB_ENGINE_NODE_ID); not used: ZEEBE_BROKER_THREADS_CPUTHREADCOUNT"}
	if diff := cmp.Diff(want, warnings); diff != "" {
		t.Error(diff)
	}
}

func TestShownConfigurationMasksSecrets(t *testing.T) {
	c, err := load(t, "", nil, []string{
		"--operations.store", "postgres://pay:ge@heim@db/ops", "--connectors.plaintextHosts", "[db, b]",
		"--exporters", "[{kind: kafka, password: geheim, auth: {apiToken: geheim}, brokers: ['b:1']}]",
		"--hub.peers", "[{name: other, publicKey: abc}]", "--engine.secret", "geheim", "--gossip.keys", "[aGVpbWdlaGVpbWdlaGVpbQ==]",
	})
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]string{}
	for _, s := range c.Show() {
		got[s.Key] = s.Text()
		if strings.Contains(s.Text(), "heim") {
			t.Errorf("%s shows a secret: %s", s.Key, s.Text())
		}
	}
	for key, want := range map[string]string{
		"operations.store":      "postgres://pay:********@db/ops",
		"hub.peers":             "[{name: other, publicKey: abc}]",
		"engine.flush.interval": "1s",
		"engine.nodeId":         "0",
		"roles":                 "[engine, gateway, hub, connectors]",
	} {
		if got[key] != want {
			t.Errorf("%s is shown as %q, want %q", key, got[key], want)
		}
	}
}

func TestNamesOfVariablesAndFlags(t *testing.T) {
	for key, want := range map[string][2]string{
		"engine.nodeId":         {"PAYHUB_ENGINE_NODE_ID", "engine.nodeId"},
		"grpc.listen":           {"PAYHUB_GRPC_LISTEN", "grpc-listen"},
		"gossip.advertise":      {"PAYHUB_GOSSIP_ADVERTISE", "gossip-advertise"},
		"roles":                 {"PAYHUB_ROLES", "roles"},
		"gateway.security.mode": {"PAYHUB_GATEWAY_SECURITY_MODE", "gateway.security.mode"},
	} {
		s, ok := find(key)
		if got := [2]string{s.Env(), s.Flag()}; !ok || got != want {
			t.Errorf("%s is %v, want %v", key, got, want)
		}
	}
}

func FuzzFile(f *testing.F) {
	f.Add([]byte("engine:\n  data: x\nroles: [engine]\n"))
	f.Add([]byte("a: &a [*a]\n---\n? {}\n"))
	f.Fuzz(func(t *testing.T, src []byte) {
		found, _ := parseFile("payhub.yaml", src)
		for _, v := range found {
			if _, err := v.convert(); err != nil && err.Error() == "" {
				t.Error("an error without words")
			}
		}
	})
}

func TestTenantsAreNamesOrObjects(t *testing.T) {
	loaded, err := Load(Sources{Environ: []string{
		"PAYHUB_HUB_TENANTS=[a, {id: b, scheme: mojaloop, mojaloop: {hub: 'https://hub.example', secret: s3cret, signKey: b.pem, " +
			"verifyKeys: k}, accountSystem: {kind: fineract, url: 'https://core.example', password: pw}}]",
		"PAYHUB_SCHEME_LISTEN=127.0.0.1:0",
	}})
	if err != nil {
		t.Fatal(err)
	}
	tenants := loaded.Hub.Tenants
	if len(tenants) != 2 || tenants[0].ID != "a" || tenants[1].Mojaloop.Hub != "https://hub.example" || tenants[1].AccountSystem.Password != "pw" {
		t.Fatalf("%+v", tenants)
	}
	for _, shown := range loaded.Show() {
		if shown.Key == "hub.tenants" && (strings.Contains(shown.Text(), "s3cret") || strings.Contains(shown.Text(), "pw") || !strings.Contains(shown.Text(), "b.pem")) {
			t.Errorf("shown as %s", shown.Text())
		}
	}
	for value, want := range map[string]string{"[{id: a, shceme: local}]": "shceme", "[7]": "list of objects"} {
		_, err := Load(Sources{Environ: []string{"PAYHUB_HUB_TENANTS=" + value}})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want ...%s...", value, err, want)
		}
	}
}

func TestTheTimesOfATenantAreDurations(t *testing.T) {
	c, err := load(t, "hub: {tenants: [{id: a, times: {answerTime: 45s}, mojaloop: {expiry: 2m}}]}", nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	if got := c.Hub.Tenants[0]; got.Times.AnswerTime != 45*time.Second || got.Mojaloop.Expiry != 2*time.Minute {
		t.Errorf("answerTime is %v, expiry %v", got.Times.AnswerTime, got.Mojaloop.Expiry)
	}
}
